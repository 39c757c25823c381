#!/bin/sh
# This cannot be a Node script: npm puts the project's own Node.js first on PATH, and that is the one that cannot start.
case $(node --version 2>&1) in
*libatomic*)
  cat >&2 <<'TEXT'
The Node.js that builds talos-tui needs the library libatomic.
Install it, then run your npm command again:
  Debian, Ubuntu:  sudo apt install libatomic1
  Fedora, RHEL:    sudo dnf install libatomic
  openSUSE:        sudo zypper install libatomic1
TEXT
  exit 1
  ;;
esac
