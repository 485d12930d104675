"""The OpenStack Cinder driver for Ashlar.

Start at ``driver``, which Cinder calls. ``cluster`` has the operations of Ashlar's API, and ``client`` sends them.
"""
