package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A snapshot with the configuration that belongs to it.
 *
 * @param configurations the last applied entry that is a configuration, or none
 */
record RatisSnapshot(StateSnapshot state, List<LogEntryProto> configurations) {
  /** Returns the last entry that the snapshot covers. */
  TermIndex last() {
    return TermIndex.valueOf(state.term(), AppliedLog.theirs(state.index()));
  }
}
