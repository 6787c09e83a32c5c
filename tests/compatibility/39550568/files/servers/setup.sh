#!/bin/sh
echo old >state
