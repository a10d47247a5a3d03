#!/bin/sh
# Does nothing, so that a package cannot start its service. See ../apt.ts.
