package dev.rondo.etcd.companion;

/** The kind of a cluster's front, and its port, which is 0 for any free one. */
record FrontSettings(CompanionFront kind, int port) {}
