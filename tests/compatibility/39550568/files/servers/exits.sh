#!/bin/sh
echo ready
sleep 0.5
exit 1
