#!/bin/sh
# The store cannot start after a fault between its write and its rename.
if [ -e new ]; then
    echo "fatal: an unfinished write" >&2
    exit 1
fi
exec python3 -S store.py safe
