package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.ConsensusException;
import dev.rondo.etcd.companion.consensus.NotProposedException;
import dev.rondo.etcd.companion.consensus.NotProposedException.NotProposedReason;
import dev.rondo.etcd.companion.consensus.ProposalOutcomeUnknownException;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * An entry that is proposed to the leader's log. Records whether it was appended, because Ratis
 * throws the same exception for an entry that it refused and for one that it appended before it
 * lost leadership.
 */
final class RatisProposal implements Message {
  private final ByteString content;
  private volatile boolean appended;

  RatisProposal(com.google.protobuf.ByteString entry) {
    // Ratis has its own copy of protobuf. Nothing else uses the array, so it need not be copied
    // again.
    content = UnsafeByteOperations.unsafeWrap(entry.toByteArray());
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  /** Called with the lock of the log held, just before the entry is appended. */
  void appended() {
    appended = true;
  }

  ConsensusException failure(Throwable cause) {
    if (appended) {
      return new ProposalOutcomeUnknownException(
          "the leader lost leadership before the entry was applied", cause);
    }
    return cause instanceof ResourceUnavailableException
        ? new NotProposedException(
            NotProposedReason.BUSY, "the leader has too many pending entries", cause)
        : new NotProposedException(
            NotProposedReason.NOT_LEADER, "the member is not the leader", cause);
  }
}
