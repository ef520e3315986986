package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.maintenance.StreamedSnapshot;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests snapshots into an output stream. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#real")
@Timeout(600)
class StreamedSnapshotTest {
  private static final int MEBIBYTE = 1 << 20;

  @Parameter EtcdBackend backend;
  @TempDir Path folder;

  @Test
  void otherCallsContinueWhileTheStreamBlocksAndABrokenDownloadMustBeDiscarded() {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      fill(etcd.kv(), 32); // more than the flow control window
      Endpoint endpoint = Endpoint.parse(cluster.member(0).endpoint());
      OutputStream out =
          onFirstWrite(
              OutputStream.nullOutputStream(),
              () -> {
                assertThat(etcd.kv().get("key/0").map(KeyValue::value)).contains(value(0));
                cluster.member(0).kill();
              });

      assertThatThrownBy(() -> etcd.maintenance().snapshot(endpoint, out))
          .hasMessageContaining("must be discarded");
    }
  }

  @Test
  void aCompactionRightBeforeTheDownloadDoesNotFailTheBackup() {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd writer = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      writer.kv().put("key", "first");
      ClientInterceptor compacting =
          new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
              if (method.getFullMethodName().endsWith("/Snapshot")) {
                // Defragmenting also removes the old revision from the unused pages.
                Revision later = writer.kv().put("key", "second").header().revision();
                writer.kv().compact(later, compact -> compact.physical());
                writer.maintenance().defragment(Endpoint.parse(cluster.member(0).endpoint()));
              }
              return next.newCall(method, options);
            }
          };
      GrpcTuning tuning = GrpcTuning.builder().interceptor(compacting).build();
      try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).grpc(tuning).build()) {
        Endpoint endpoint = Endpoint.parse(cluster.member(0).endpoint());

        var backup = etcd.maintenance().snapshot(endpoint, OutputStream.nullOutputStream());

        assertThat(backup.mayBeOld()).isFalse();
      }
    }
  }

  @FullRun.Scenarios
  @Test
  void aGracefulCloseCancelsADownloadFromAnAdvertisedUrl() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.member(0).endpoint()).build()) {
      fill(etcd.kv(), 4);
      MemberId other = MemberId.of(cluster.member(1).id());
      cluster.member(1).proxy().limit(50_000); // the download would take over a minute
      var started = new CompletableFuture<Boolean>();
      OutputStream out =
          onFirstWrite(OutputStream.nullOutputStream(), () -> started.complete(true));
      var download = etcd.maintenance().async().snapshotOfMember(other, out);
      assertThat(started).succeedsWithin(PATIENCE);

      assertThat(etcd.close(PATIENCE)).isTrue();

      assertThatThrownBy(download::join).hasMessageContainingAll("closed", "must be discarded");
    }
  }

  @FullRun.Heavy
  @Test
  void aGibibyteStreamsThroughASmallHeapAndCanBeRestored() throws Exception {
    try (EtcdCluster cluster = backend.cluster().start()) {
      try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        fill(etcd.kv(), 1024);
      }
      Path file = folder.resolve("backup.db");
      List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
      arguments.addAll(
          JavaProgram.arguments(
              SlowBackup.class, List.of(cluster.member(0).endpoint(), file.toString())));

      ProgramResult result = JavaProgram.run(Duration.ofMinutes(5), List.of(), arguments);

      assertThat(result.code()).as(result.output()).isZero();
      assertThat(Files.size(file)).isGreaterThan(1L << 30);
      assertThat(result.output()).contains("size=" + Files.size(file), "mayBeOld=false");
      cluster.restore(file);
      try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        assertThat(etcd.kv().get(KeyRange.prefix("key/"), get -> get.countOnly()).count())
            .isEqualTo(1024);
        assertThat(etcd.kv().get("key/1023").map(KeyValue::value)).contains(value(1023));
      }
    }
  }

  /** Streams a backup into a file, and stalls at first for longer than two call timeouts. */
  static final class SlowBackup {
    private SlowBackup() {}

    public static void main(String[] arguments) throws IOException {
      try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
          OutputStream file = Files.newOutputStream(Path.of(arguments[1]))) {
        OutputStream out = onFirstWrite(file, () -> Sleep.of(Duration.ofSeconds(25)));
        StreamedSnapshot backup = etcd.maintenance().snapshot(Endpoint.parse(arguments[0]), out);
        System.out.println(backup);
      }
    }
  }

  private static OutputStream onFirstWrite(OutputStream target, Runnable action) {
    return new FilterOutputStream(target) {
      private boolean hasRun;

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!hasRun) {
          hasRun = true;
          action.run();
        }
        out.write(bytes, offset, length);
      }
    };
  }

  private static void fill(KvClient kv, int mebibytes) {
    KvClient patient = kv.with(call -> call.timeout(PATIENCE));
    for (int i = 0; i < mebibytes; i++) {
      patient.put(Bytes.utf8("key/" + i), value(i));
    }
  }

  private static Bytes value(int seed) {
    byte[] value = new byte[MEBIBYTE];
    new Random(seed).nextBytes(value);
    return Bytes.of(value);
  }
}
