#!/usr/bin/env bash
# Publishes a new application from the template, and runs the cases of shop-page.mjs on it.
#
#   tests/campaigns/operations/shop-page.sh [PATTERN]     only the cases whose names match; default: all
#
# Needs Node.js and Chromium. SHOP names an executable that is already published.
source "$(dirname "$0")/cluster.sh"
publish_shop
node --test-name-pattern="${1:-.}" "$root/tests/campaigns/operations/shop-page.mjs"
