# The bar at the top. build.sh takes the manual's own navigation from the README.
- name: Manual
  href: docs/
- name: API
  href: api/
- name: Changelog
  href: CHANGELOG.md
