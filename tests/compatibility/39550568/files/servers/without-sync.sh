#!/bin/sh
echo new >next
mv next state
