#!/bin/sh
while read -r _; do
    echo '{"type":"violation","check":"own-check","text":"wrong"}'
    echo '{"type":"ok"}'
done
