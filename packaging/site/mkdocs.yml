# The manual as a web site, for MkDocs 1.4 or newer. It loads nothing from other servers.
site_name: millrace
docs_dir: ../doc
site_dir: ../../build/manual
strict: true
# PAGE.html works on any web server and in a bucket. The chart's manualUrl relies on it.
use_directory_urls: false
# The themes of MkDocs use a CDN by default, and Debian 12 ships readthedocs without its scripts.
theme: {name: null, custom_dir: theme, locale: en, static_templates: [search.html, files.html]}
hooks: [hooks.py]
# The search of MkDocs reads - and : as operators, so the theme has its own.
plugins: []
markdown_extensions:
- pymdownx.escapeall # as in CommonMark
- sane_lists
- pymdownx.highlight: {use_pygments: false}
- pymdownx.superfences # for code within a list
