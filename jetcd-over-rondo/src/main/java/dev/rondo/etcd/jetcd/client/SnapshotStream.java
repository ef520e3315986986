package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.internal.QuorumRead;
import dev.rondo.etcd.cluster.internal.SnapshotDownload;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a snapshot to the application as jetcd's messages. The snapshot comes from a member that
 * has just confirmed a quorum, or from any member if none can.
 *
 * @param isConfirmed whether a member has confirmed a quorum
 */
record SnapshotStream(ChunkConsumer consumer, boolean isConfirmed) implements SnapshotSink<Long> {
  private static final String OPERATION = Rpcs.Maintenance.SNAPSHOT.operation();
  private static final Logger log = LoggerFactory.getLogger(SnapshotStream.class);

  /** Processes the chunks of a snapshot. It may block. */
  interface ChunkConsumer {
    void accept(SnapshotResponse chunk) throws IOException;
  }

  /**
   * Starts a download. The future completes with the snapshot's size in bytes, after the consumer
   * has processed the last chunk.
   */
  static CompletableFuture<Long> start(JetcdCalls calls, ChunkConsumer consumer) {
    Calls patient = calls.withoutTimeout().direct().background();
    // Waits for a connection and a login, so that neither is mistaken for a lost quorum.
    CompletableFuture<?> connected =
        patient.call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), status -> status);
    CompletableFuture<ResponseHeader> quorum =
        Operations.chain(
            OPERATION,
            connected,
            (status, failure) -> QuorumRead.beforeSnapshot(calls.direct().background()));
    return Operations.chain(
        OPERATION,
        quorum,
        (header, failure) -> {
          var sink = new SnapshotStream(consumer, header != null);
          var download =
              new SnapshotDownload<>(QuorumRead.atResponder(patient, header), null, sink);
          download.start();
          return download;
        });
  }

  @Override
  public void write(dev.rondo.etcd.wire.SnapshotResponse chunk) {
    try {
      consumer.accept(
          new SnapshotResponse(Messages.as(io.etcd.jetcd.api.SnapshotResponse.parser(), chunk)));
    } catch (Throwable e) {
      throw EtcdExceptionFactory.toEtcdException(e);
    }
  }

  @Override
  public Long finish(long size, Bytes digest, Optional<String> version) {
    if (!isConfirmed) { // jetcd's result has no room for this
      log.warn(
          "the snapshot may lack acknowledged writes, because no member has confirmed a quorum."
              + " Keep your earlier backups");
    }
    return size;
  }
}
