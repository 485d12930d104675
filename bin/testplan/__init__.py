"""Decides what bin/test runs, and remembers the results. Start at __main__."""
