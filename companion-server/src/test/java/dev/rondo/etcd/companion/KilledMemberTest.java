package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a test that kills members finds on its console. */
@Timeout(120)
@Slow
@FullRun.Scenarios
class KilledMemberTest {
  private static final Logger GRPC = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  private static final class Kept extends Handler {
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();

    @Override
    public void publish(LogRecord record) {
      records.add(record);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  @Test
  void grpcLogsNothingAboutAbortedCalls() throws Exception {
    Level before = GRPC.getLevel();
    var kept = new Kept();
    GRPC.setLevel(null); // that of an application that says nothing
    GRPC.setUseParentHandlers(false);
    GRPC.addHandler(kept);
    try (var cluster = CompanionCluster.builder().timings(Timings.FAST).start()) {
      var member = cluster.member(0);
      for (int i = 0; i < 5; i++) {
        try (var client = CompanionClient.of(member)) {
          client.put("key", "x".repeat(1 << 20));
          var reads = new ArrayList<ListenableFuture<RangeResponse>>();
          for (int j = 0; j < 100; j++) {
            reads.add(KVGrpc.newFutureStub(client.channel()).range(CompanionClient.range("key")));
          }
          reads.get(0).get();
          if (i % 2 == 0) {
            client.close(); // which cancels them
          }
          member.restart();
          var unused = Futures.successfulAsList(reads).get();
          cluster.awaitLeader();
        }
      }
    } finally {
      GRPC.removeHandler(kept);
      GRPC.setUseParentHandlers(true);
      GRPC.setLevel(before);
    }

    assertThat(kept.records).isEmpty();
  }
}
