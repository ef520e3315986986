package dev.rondo.etcd.testing.history;

/**
 * The response of the cluster to an operation.
 *
 * @param revision the revision in the header
 */
public record OperationResponse(long revision, Result result) {}
