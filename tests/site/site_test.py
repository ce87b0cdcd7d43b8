"""Reads build/site in Chromium, and builds small sites with broken links: ./dev docs --test"""

import functools
import http.server
import os
import pathlib
import re
import shutil
import sys
import threading

from playwright.sync_api import sync_playwright

ROOT = pathlib.Path(__file__).resolve().parents[2]
import unit

BROKEN = "all => all.filter(one => one.getClientRects().length > 1).map(one => one.textContent)"


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Browser(unit.Case):
    def setUp(self):
        # GitHub Pages also serves the site below a path.
        files = functools.partial(QuietFiles, directory=ROOT / "build")
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), files))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.site = f"http://127.0.0.1:{server.server_port}/site/"
        browser = self.enterContext(sync_playwright()).chromium.launch(
            executable_path=shutil.which(os.environ.get("CHROMIUM", "chromium")),
            args=["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
        )
        self.page = browser.new_page()
        self.page.set_default_timeout(120_000)
        self.requests = []
        self.page.on("request", lambda request: self.requests.append(request.url))

    def tearDown(self):
        self.assertEqual([url for url in self.requests if not url.startswith(self.site)], [])

    def test_the_search_leads_to_a_page(self):
        self.page.goto(self.site)
        self.page.get_by_role("textbox", name="Search").press_sequentially("inline ignores")
        self.page.locator(".md-search-result__link").first.click()
        self.page.wait_for_url("**/docs/baselines/*")

    def test_an_operator_finds_a_heading_among_the_first_three_pages(self):
        queries = ("OOMKilled", "x509 unknown authority", "high availability", "air gapped", "proxy", "policy reports")
        for words in queries:
            self.page.goto(self.site)
            box = self.page.get_by_role("textbox", name="Search")
            box.fill(words)
            box.press("End")
            heading = re.compile(words.replace(" ", ".*"), re.I)
            pages = self.page.locator(".md-search-result__item:nth-child(-n+3)")
            pages.get_by_role("heading", name=heading).first.wait_for()

    def test_no_name_in_a_table_is_broken_across_lines(self):
        for name in ("chart-values", "metrics", "annotations"):
            self.page.goto(f"{self.site}docs/reference/{name}/")
            names = self.page.locator("td:first-child code")
            self.assertGreater(names.count(), 20)
            self.assertEqual(names.evaluate_all(BROKEN), [], name)

    def test_no_flag_is_broken_across_lines(self):
        self.page.goto(f"{self.site}docs/ci/")
        flags = self.page.locator("p code", has_text=re.compile(r"^--[a-z-]+$"))
        self.assertGreater(flags.count(), 5)
        for width in range(320, 720, 40):
            self.page.set_viewport_size({"width": width, "height": 800})
            self.assertEqual(flags.evaluate_all(BROKEN), [], width)

    def test_the_colours_follow_the_system_on_every_visit(self):
        for system, scheme in (("dark", "slate"), ("light", "default"), ("dark", "slate")):
            self.page.emulate_media(color_scheme=system)
            self.page.goto(self.site)
            self.page.wait_for_function("localStorage.length > 0")  # the theme has stored its choice
            self.assertEqual(self.page.locator("body").get_attribute("data-md-color-scheme"), scheme)

    def test_the_pictures_load_and_have_alt_text(self):
        for url in ("", "docs/inputs/"):
            self.page.goto(self.site + url)
            pictures = self.page.locator("article img")
            self.assertEqual(pictures.evaluate_all("all => all.map(one => one.naturalWidth > 0 && !!one.alt)"), [True])

    def test_every_diagram_is_drawn(self):
        # The theme draws into closed shadow roots, which a test could not read.
        self.page.add_init_script("""
            const attach = Element.prototype.attachShadow;
            Element.prototype.attachShadow = function () { return attach.call(this, {mode: "open"}); };""")
        paths = [ROOT / "README.md", *ROOT.glob("docs/**/*.md")]
        pages = {f"{path.relative_to(ROOT).with_suffix('')}/".removesuffix("README/"): path for path in paths}
        counts = {url: path.read_text().count("```mermaid") for url, path in pages.items()}
        self.assertTrue(any(counts.values()))
        for url in filter(counts.get, counts):
            self.page.goto(self.site + url)
            diagrams = self.page.locator(".mermaid svg[aria-roledescription]:not([aria-roledescription=error])")
            diagrams.nth(counts[url] - 1).wait_for()


class Contents(unit.Case):
    def test_the_notes_on_upstream_behaviour_are_left_out(self):
        site = ROOT / "build/site"
        self.assertTrue((ROOT / "docs/spec/README.md").exists())
        self.assertFalse((site / "docs/spec").exists())
        linking = [page for page in site.rglob("*.html") if re.search(r'href="([^"]*/)?spec/', page.read_text())]
        self.assertEqual(linking, [])
        self.assertIn(
            "docs/spec/jmespath.md</code> in the repository", (site / "docs/CONTRIBUTING/index.html").read_text()
        )


class Links(unit.Case):
    def test_a_broken_link_fails_the_build(self):
        for name in ("mkdocs.yml", "tools/site/hooks.py"):
            self.write(name, (ROOT / name).read_text())
        self.write("README.md", "# Home\n")
        self.write("docs/spec/cel.md", "# CEL\n")
        working = ("../README.md#home", "spec/cel.md#cel")
        for link in (*working, "../README.md#away", "absent.md", "../absent", "spec/absent.md"):
            status = int(link not in working)
            self.write("docs/README.md", f"# Index\n\n[A link]({link})\n")
            output = self.call(sys.executable, "-m", "mkdocs", "build", status=status)
            self.assertEqual(link in output, status == 1, output)
