site: dist
glob: "{index.html,[A-Z]*.html,docs/**/*.html}"
exclude_selectors: [header, aside, .rp-doc-layout__menu, .rp-header-anchor]
