# The manual as a website: ./dev docs. The hooks take the navigation from docs/README.md.
site_name: Portcullis
site_dir: build/site
strict: true
hooks: [tools/site/hooks.py]
extra_css: [tools/site/site.css]
validation:
  links: {not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn}
  nav: {omitted_files: ignore}
theme:
  name: material
  font: false # the site loads nothing from other hosts
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme)"} # without this, the theme keeps the colours of the first visit
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
plugins:
  - search:
      separator: '[\s\-,:;!?=\[\](){}"`/]+|\.(?!\d)' # so that `paused` finds `controllers.paused`
      pipeline: [trimmer, stopWordFilter]
      # By default, one word of a query in a heading outweighs all of its words in the text.
      fields: {title: {boost: 3.0}}
markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # GitHub's anchors
  - pymdownx.escapeall: {hardbreak: true} # backslashes, as on GitHub
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}
