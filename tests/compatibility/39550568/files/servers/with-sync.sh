#!/bin/sh
echo new >next
sync next
mv next state
