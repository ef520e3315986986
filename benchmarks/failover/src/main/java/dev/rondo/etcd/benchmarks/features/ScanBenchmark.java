package dev.rondo.etcd.benchmarks.features;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeStreamResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Measures how long it takes to read a large range from one member of etcd. */
public final class ScanBenchmark {
  private static final String USAGE =
      """
      options:
        --rounds=7      how often each read is measured
        --keys=400000   how many keys the range has
      """;

  private static final String PREFIX = "scan/";
  private static final int OPS_IN_TXN = 100;
  private static final int WARM_UP = 2;

  /** Reads the whole range, and returns the number of its keys. */
  @FunctionalInterface
  private interface RangeRead {
    int keys();
  }

  private int rounds = 7;
  private int keys = 400_000;

  ScanBenchmark(List<String> options) {
    new OptionParser(USAGE)
        .on("--rounds", option -> rounds = option.number())
        .on("--keys", option -> keys = option.number())
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> System.out.print(new ScanBenchmark(options).run()));
  }

  /** Returns the table in Markdown. */
  String run() {
    EtcdBackend backend = EtcdBackend.any();
    try (EtcdCluster cluster = backend.cluster().members(1).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = etcd.kv().with(call -> call.timeout(Duration.ofMinutes(1)));
      load(kv, keys);
      String authority = cluster.endpoints().get(0).replace("http://", "");
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(authority)
              .usePlaintext()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      try {
        return "%,d keys with values of 100 bytes on %s. Medians of %d rounds, (least..greatest).%n%n"
                .formatted(keys, backend, rounds)
            + table(measure(reads(KVGrpc.newBlockingStub(channel), kv), keys, rounds));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void load(KvClient kv, int keys) {
    Bytes value = Bytes.utf8("v".repeat(100));
    List<CompletableFuture<?>> written = new ArrayList<>();
    for (int i = 0; i < keys; i += OPS_IN_TXN) {
      List<Op> puts = new ArrayList<>();
      for (int key = i; key < Math.min(keys, i + OPS_IN_TXN); key++) {
        puts.add(Op.put(Bytes.utf8(PREFIX + "%08d".formatted(key)), value));
      }
      written.add(kv.async().txn(Txn.of(puts.toArray(Op[]::new))));
      if (written.size() == OPS_IN_TXN) {
        written.forEach(CompletableFuture::join);
        written.clear();
      }
    }
    written.forEach(CompletableFuture::join);
  }

  private static Map<String, RangeRead> reads(KVGrpc.KVBlockingStub stub, KvClient kv) {
    KeyRange range = KeyRange.prefix(PREFIX);
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(range.start().toByteArray()))
            .setRangeEnd(ByteString.copyFrom(range.end().toByteArray()))
            .build();
    Map<String, RangeRead> reads = new LinkedHashMap<>();
    reads.put("stub, `RangeStream`", () -> streamed(stub, request));
    reads.put("stub, one `Range`", () -> stub.range(request).getKvsCount());
    reads.put("Rondo, `scan`", () -> count(kv.scan(range)));
    reads.put(
        "Rondo, `scan` with 1,000 keys in a page",
        () -> count(kv.scan(range, scan -> scan.pageSize(1_000))));
    reads.put("Rondo, `scan` of keys only", () -> count(kv.scan(range, scan -> scan.keysOnly())));
    reads.put("Rondo, `children`", () -> kv.children(PREFIX).size());
    reads.put(
        "Rondo, `cache`",
        () -> {
          try (KeyCache cache = kv.cache(range)) {
            return cache.snapshot().map().size();
          }
        });
    return reads;
  }

  /** Returns 0 if this version of etcd does not know the RPC. */
  private static int streamed(KVGrpc.KVBlockingStub stub, RangeRequest request) {
    int keys = 0;
    try {
      Iterator<RangeStreamResponse> responses = stub.rangeStream(request);
      while (responses.hasNext()) {
        keys += responses.next().getRangeResponse().getKvsCount();
      }
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
    }
    return keys;
  }

  private static int count(Iterable<KeyValue> scan) {
    int keys = 0;
    for (KeyValue kv : scan) {
      keys += kv.key().isEmpty() ? 0 : 1;
    }
    return keys;
  }

  private static Map<String, double[]> measure(Map<String, RangeRead> reads, int keys, int rounds) {
    Map<String, double[]> seconds = new LinkedHashMap<>();
    for (int round = -WARM_UP; round < rounds; round++) {
      for (Map.Entry<String, RangeRead> read : reads.entrySet()) {
        long start = System.nanoTime();
        int found = read.getValue().keys();
        double took = (System.nanoTime() - start) / 1e9;
        if (found != 0 && found != keys) {
          throw new IllegalStateException(read.getKey() + " returned " + found + " keys");
        }
        if (found != 0 && round >= 0) {
          seconds.computeIfAbsent(read.getKey(), absent -> new double[rounds])[round] = took;
        }
      }
    }
    return seconds;
  }

  private static String table(Map<String, double[]> seconds) {
    var table = new MarkdownTable(List.of("read"), List.of("time"));
    seconds.forEach(
        (read, times) -> table.row(List.of(read), List.of(Spread.of(times).cell("%.3f", " s"))));
    return table.toString();
  }
}
