#!/bin/sh
grep -qx -e old -e new state
