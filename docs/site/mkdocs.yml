# The manual as a site: sh docs/site/build.sh. hooks.py adds the pages and the navigation.
site_name: runbook
site_description: Operational procedures as checkpointed, resumable steps
docs_dir: assets
site_dir: ../../build/site
hooks: [hooks.py]
extra_css: [manual.css]
extra_javascript: [query.js]

strict: true
validation:
  links: { not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn }
not_in_nav: '*'

# Web fonts, repo_url and the offline plugin would each make the browser contact another host.
theme:
  name: material
  font: false
  features: [navigation.prune, navigation.footer, content.code.copy]
  palette:
    - { media: '(prefers-color-scheme: light)', scheme: default }
    - { media: '(prefers-color-scheme: dark)', scheme: slate }

plugins:
  - search:
      # A hyphen does not separate words, and no filter removes any, so that "--until" and "each" can be found.
      separator: '[\s,:;=!?|$@\[\](){}"''`/]+|\.(?!\d)'
      pipeline: []

markdown_extensions:
  - pymdownx.escapeall
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
