#!/bin/sh
# Gives n1 a leader's lease of 5 s, although the others elect a new leader after 1 to 2 s.
sed -i '/"n1"/,$ s/multiplier = 1/multiplier = 10/' /data/vault.hcl
