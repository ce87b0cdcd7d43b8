'use strict';
// The findings arrive as data in two elements of the page. Everything from a manifest or a policy is
// set as text, never as markup.

const read = (id) => JSON.parse(document.getElementById(id).textContent);
const run = read('run');
const at = (id) => document.getElementById(id);
const SEVERITIES = ['critical', 'high', 'medium', 'low', 'info', 'unrated'];
const RANK = {critical: 0, high: 1, medium: 2, unrated: 2, low: 3, info: 4};
const OUTCOMES = ['fail', 'error', 'warn', 'skip', 'pass'];
const FACETS = {severity: 'Severity', policy: 'Policy', namespace: 'Namespace', kind: 'Kind', result: 'Result'};
const PAGE = 60;     // findings that are added at a time
const FEW = 8;       // values of a facet that are shown at first

const failed = run.ending.exitStatus !== 0;
const unchecked = run.ending.uncheckedObjects + run.ending.uncheckedInputs;

const count = (n, one, many) => `${n.toLocaleString('en')} ${n === 1 ? one : many}`;

// An element with a class, and texts and elements in it.
function make(tag, name, ...content) {
  const node = document.createElement(tag);
  if (name) node.className = name;
  node.append(...content.filter((part) => part !== undefined && part !== ''));
  return node;
}

// A text whose parts between backticks are shown as code.
const withCode = (text) => text.split(/`([^`]+)`/).map((part, i) => (i % 2 ? make('code', '', part) : part));

// ---- the findings, each with the values that filters compare --------------------------------------

const findings = read('findings').map((row, order) => {
  const policy = run.policies[row.policy];
  const name = policy.namespace ? `${policy.namespace}/${policy.name}` : policy.name;
  const severity = SEVERITIES.includes(policy.severity) ? policy.severity : 'unrated';
  return {
    row, order, about: policy, severity, policy: name, result: row.result,
    namespace: row.namespace || '(none)', kind: row.kind || 'payload', file: row.file || '',
    text: [name, policy.title, row.rule, row.message, row.kind, row.namespace, row.name, row.file, row.path, row.help, row.environment]
        .join('\n').toLowerCase(),
  };
});
const state = {text: '', group: 'policy'};
const open = new Set();  // facets that show all of their values

// One pass: a finding that only one facet leaves out still counts there, as what would be added.
function select() {
  const counts = Object.fromEntries(Object.keys(FACETS).map((facet) => [facet, new Map()]));
  const words = state.text.toLowerCase().split(/\s+/).filter(Boolean);
  const chosen = Object.keys(FACETS).filter((facet) => state[facet]);
  const shown = [];
  for (const finding of findings) {
    if (!words.every((word) => finding.text.includes(word))) continue;
    const missed = chosen.filter((facet) => finding[facet] !== state[facet]);
    if (missed.length > 1) continue;
    for (const facet of missed.length ? missed : Object.keys(FACETS)) {
      counts[facet].set(finding[facet], (counts[facet].get(finding[facet]) || 0) + 1);
    }
    if (!missed.length) shown.push(finding);
  }
  return {shown, counts};
}

// ---- counts as bars, which are the filters too ----------------------------------------------------

function bar(share) {
  const space = 'http://www.w3.org/2000/svg';
  const svg = document.createElementNS(space, 'svg');
  const rect = document.createElementNS(space, 'rect');
  svg.setAttribute('aria-hidden', 'true');
  rect.setAttribute('height', '5');
  rect.setAttribute('rx', '1');
  rect.setAttribute('width', `${Math.max(share * 100, 1)}%`);
  svg.append(rect);
  return svg;
}

function showFacets(counts) {
  const parts = [];
  for (const [facet, title] of Object.entries(FACETS)) {
    const values = [...counts[facet]];
    if (state[facet] && !counts[facet].has(state[facet])) values.push([state[facet], 0]);
    if (values.length < 2 && !state[facet] && ['kind', 'result'].includes(facet)) continue;
    values.sort((a, b) => facet === 'severity' ? SEVERITIES.indexOf(a[0]) - SEVERITIES.indexOf(b[0])
                                               : b[1] - a[1] || a[0].localeCompare(b[0]));
    const most = Math.max(...values.map((value) => value[1]), 1);
    const part = make('div', 'facet', make('h2', '', title));
    const shown = open.has(facet) ? values : values.filter((value, i) => i < FEW || value[0] === state[facet]);
    for (const [value, number] of shown) {
      const button = make('button', facet === 'severity' ? value : '', make('span', '', value),
                          make('b', '', number.toLocaleString('en')), bar(number / most));
      button.type = 'button';
      button.title = value;
      button.setAttribute('aria-pressed', String(state[facet] === value));
      button.addEventListener('click', () => update({[facet]: state[facet] === value ? '' : value}));
      part.append(button);
    }
    if (shown.length < values.length) {
      const all = make('button', 'all', `Show all ${values.length}`);
      all.type = 'button';
      all.addEventListener('click', () => { open.add(facet); showFacets(counts); });
      part.append(all);
    }
    parts.push(part);
  }
  at('facets').replaceChildren(...parts);
}

// ---- the list, which grows as it is read ----------------------------------------------------------

function heading(group) {
  const {about, row} = group.items[0];
  const number = make('small', '', count(group.items.length, 'finding', 'findings'));
  const node = make('div', 'group', make('h2', '', group.name, number));
  if (state.group === 'policy') {
    if (about.description) node.append(make('p', '', about.description));
    if (row.policyPlace) node.append(make('p', 'member', row.policyPlace));
  }
  return node;
}

// A path may go on in the next line behind each of its steps.
const breakable = (path) => path.split(/(?<=\.)/).flatMap((step) => [step, document.createElement('wbr')]);
const plain = (text) => (text || '').replace(/\s+/g, ' ');

function card({row, severity, policy, about}) {
  const object = [row.kind, [row.namespace, row.name].filter(Boolean).join('/')].filter(Boolean).join(' ') || 'payload';
  const title = make('span', '', make('b', '', object));
  if (state.group !== 'policy') title.append('  ', policy);
  if (row.rule) title.append('  ', row.rule);
  if (row.environment) title.append(make('span', 'tag', row.environment));
  const place = !row.line ? row.file : state.group === 'file' ? `line ${row.line}` : `${row.file}:${row.line}`;
  const tag = [severity === 'unrated' ? '' : severity, row.result === 'fail' ? '' : row.result,
               row.action === 'Deny' || row.action === 'Enforce' ? '' : row.action].filter(Boolean).join(', ');
  if (tag) title.append(make('span', 'tag', tag));
  const node = make('article', `finding ${severity}`, make('h3', '', title, make('span', 'place', place)));
  if (row.message) node.append(make('p', 'message', row.message));
  if (row.source) {
    const [line, before, marked, after] = row.source;
    node.append(make('pre', 'source', make('i', '', String(line)), before, make('mark', '', marked), after));
  }
  if (row.path) {
    const visible = row.source && row.value && row.source[2].includes(row.value.replace(/^"|"$/g, ''));
    const value = visible ? '' : row.value ? ` = ${row.value}` : ' is not set';
    node.append(make('p', 'member', ...breakable(row.path), value));
  }
  // The heading of a policy has its description already.
  const told = state.group === 'policy' && plain(about.description).includes(plain(row.help));
  if (row.help && !told) node.append(make('p', 'help', make('b', '', 'Help '), ...withCode(row.help)));
  return node;
}

let waiting = [];  // headings and findings that are not in the page yet

function grow(most = PAGE) {
  const next = waiting.splice(0, most);
  at('list').append(...next.map((part) => part.items ? heading(part) : card(part)));
  at('more').hidden = waiting.length === 0;
  // A high window may show the end still: nobody would tell of that.
  if (waiting.length) requestAnimationFrame(() => { if (nearEnd()) grow(); });
}
const AHEAD = 1200;  // pixels below the window that are made in advance
const nearEnd = () => waiting.length && at('more').getBoundingClientRect().top < innerHeight + AHEAD;

function showList(shown) {
  const groups = new Map();
  for (const finding of shown) {
    const name = finding[state.group] || '(none)';
    if (!groups.has(name)) groups.set(name, {name, rank: 9, items: []});
    const group = groups.get(name);
    group.rank = Math.min(group.rank, RANK[finding.severity]);
    group.items.push(finding);
  }
  const sorted = [...groups.values()].sort((a, b) => a.rank - b.rank || b.items.length - a.items.length);
  for (const group of sorted) {
    group.items.sort((a, b) => RANK[a.severity] - RANK[b.severity] || a.order - b.order);
  }
  waiting = sorted.flatMap((group) => [group, ...group.items]);
  at('list').replaceChildren();
  if (!shown.length) {
    at('list').append(make('p', 'empty', findings.length ? 'No finding matches these filters.'
        : !run.results.pass ? 'Nothing was evaluated.'
        : failed || unchecked || run.results.ignored ? 'No new findings in what was checked.'
        : run.about.validates ? 'Every resource is valid.' : 'Every resource passes every policy that matches it.'));
  }
  grow();
}

// ---- state: filters stand in the address, so that a view can be passed on --------------------------

function update(change, keep) {
  Object.assign(state, change);
  const {shown, counts} = select();
  showFacets(counts);
  showList(shown);
  at('shown').textContent = shown.length === findings.length
      ? '' : `${shown.length.toLocaleString('en')} of ${findings.length.toLocaleString('en')}`;
  at('clear').hidden = !state.text && !Object.keys(FACETS).some((facet) => state[facet]);
  if (keep) return;
  const words = new URLSearchParams(Object.entries(state).filter(([key, value]) => value && !(key === 'group' && value === 'policy')));
  try {
    history.replaceState(null, '', `#${words}`);
  } catch { /* a page in a frame may not */ }
}

function fromAddress() {
  const words = new URLSearchParams(location.hash.slice(1));
  const change = {text: words.get('text') || ''};
  for (const facet of Object.keys(FACETS)) change[facet] = words.get(facet) || '';
  change.group = ['file', 'namespace'].includes(words.get('group')) ? words.get('group') : 'policy';
  at('search').value = change.text;
  at('group').value = change.group;
  update(change, true);
}

function showCauses() {
  const MOST = 5;  // examples
  const causes = run.ending.causes.filter((cause) => cause.cause !== 'findings');
  at('causes').hidden = !causes.length;
  for (const {cause, message, examples, count: all} of causes) {
    const shown = examples.slice(0, MOST);
    if (shown.length && shown.length < all) shown.push(`and ${(all - shown.length).toLocaleString('en')} more`);
    const details = make('details', '', make('summary', '', message), ...shown.map((example) => make('p', '', example)));
    // The examples must not push the findings off the first screen.
    details.open = cause === 'errors' || !findings.length;
    at('causes').append(make('li', '', shown.length ? details : message));
  }
  if (run.about.hint) at('causes').append(make('li', 'hint', run.about.hint));
}

function showHead() {
  const bad = findings.filter((finding) => !['pass', 'skip'].includes(finding.result));
  const files = new Set(bad.map((finding) => finding.file)).size;
  const parts = [];
  if (run.ending.errors) parts.push(count(run.ending.errors, 'input error', 'input errors'));
  if (bad.length) parts.push(`${count(bad.length, 'finding', 'findings')} in ${count(files, 'file', 'files')}`);
  const verdict = parts.join(', ') || (failed ? 'The run failed' : unchecked ? 'No findings in what was checked' : 'No findings');
  document.body.classList.toggle('failed', failed);
  at('status').textContent = `${run.about.coverage}. The exit status is ${run.ending.exitStatus}.`;
  showCauses();
  at('verdict').textContent = verdict;
  document.title = `${verdict} · Portcullis`;
  const when = new Date(run.about.time).toLocaleString(undefined, {dateStyle: 'long', timeStyle: 'short'});
  at('about').textContent = `${count(run.about.resources, 'resource', 'resources')} ` +
      (run.about.validates ? 'read for validation' : `and ${count(run.about.policies, 'policy', 'policies')} read`) +
      ` by Portcullis ${run.about.version}, ${when}`;
  // What could not be read or checked has its share of the bar, which is then never all green.
  const shares = [...OUTCOMES.map((outcome) => [outcome, outcome, run.results[outcome]]),
                  ['error', 'input error', run.ending.errors], ['unchecked', 'unchecked', unchecked]].filter((share) => share[2]);
  at('outcomes').setAttribute('aria-label', shares.map(([, label, number]) => `${label} ${number}`).join(', '));
  for (const [outcome, label, number] of shares) {
    const part = make('span', outcome);
    part.style.flexGrow = number;
    part.style.background = 'currentColor';
    at('outcomes').append(part);
    at('legend').append(make('li', outcome, make('b', '', number.toLocaleString('en')), make('span', '', ` ${label}`)));
  }
  if (run.diagnostics.length) {
    at('notes').hidden = false;
    at('notes').querySelector('summary').textContent = `${count(run.diagnostics.length, 'note', 'notes')} about inputs`;
    at('notes').querySelector('ul').append(...run.diagnostics.map((note) =>
      make('li', '', make('span', note.severity === 'error' ? 'error' : 'warn', `${note.severity} `), make('code', '', note.place),
           `\n${note.path && !note.message.startsWith(note.path) ? `${note.path}: ` : ''}${note.message}`, note.hint ? `\n${note.hint}` : '')));
  }
}

showHead();
document.querySelector('main').hidden = false;
at('filters').open = matchMedia('(min-width: 821px)').matches;
fromAddress();
addEventListener('hashchange', fromAddress);
let timer = 0;
at('search').addEventListener('input', (event) => {
  clearTimeout(timer);
  timer = setTimeout(() => update({text: event.target.value.trim()}), 80);
});
at('group').addEventListener('change', (event) => update({group: event.target.value}));
at('tools').addEventListener('submit', (event) => event.preventDefault());
at('clear').addEventListener('click', () => {
  at('search').value = '';
  update({text: '', ...Object.fromEntries(Object.keys(FACETS).map((facet) => [facet, '']))});
});
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.target.matches('input, select')) return;
  event.preventDefault();
  at('search').focus();
});
addEventListener('beforeprint', () => grow(2000));
new IntersectionObserver((entries) => {
  if (entries.some((entry) => entry.isIntersecting)) grow();
}, {rootMargin: `${AHEAD}px`}).observe(at('more'));
