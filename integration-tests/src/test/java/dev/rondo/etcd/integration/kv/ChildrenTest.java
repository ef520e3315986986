package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@link KvClient#children}. Each test has a namespace of its own. */
@Timeout(180)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ChildrenTest {
  private final ObservedPages pages = new ObservedPages();
  @AutoClose private final Etcd etcd;
  private final String namespace;
  private final KvClient kv;
  private final KvClient writer;

  ChildrenTest(SingleMember member) {
    this.etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .calls(call -> call.timeout(PATIENCE))
            .grpc(GrpcTuning.builder().interceptor(pages).build())
            .build();
    this.namespace = member.newPrefix();
    this.kv = etcd.kv().namespace(namespace);
    this.writer = member.kv().with(call -> call.timeout(PATIENCE)).namespace(namespace);
  }

  @Test
  void listsDirectChildrenInKeyOrderAndMarksThoseWithDescendants() {
    put("app/name", "app/db/port", "app/db/host", "app/db", "app/db-old", "app/größe/a/b", "apple");

    List<String> expected = List.of("db", "db-old", "db/", "größe/", "name");
    assertThat(kv.children("app/")).isEqualTo(expected);
    assertThat(kv.async().children("app/")).succeedsWithin(PATIENCE).isEqualTo(expected);
    assertThat(etcd.kv().children(namespace + "app/")).isEqualTo(expected);
  }

  @Test
  void returnsAnEmptyListForAPrefixWithoutChildren() {
    put("app/");

    assertThat(kv.children("nothing/")).isEmpty();
    assertThat(kv.children("app/")).isEmpty();
  }

  @Test
  void takesThePrefixLiterally() {
    put("app/name", "apple", "top", "/rooted");

    assertThat(kv.children("app")).containsExactly("/", "le");
    assertThat(kv.children("")).containsExactly("/", "app/", "apple", "top");
    assertThat(etcd.kv().children("")).contains(namespace);
  }

  @Test
  void agreesWithAFullScanOnRandomTrees() {
    Random random = new Random(1);
    String alphabet = "./0a\0"; // the neighbours of the separator, and the lowest byte
    put(
        5_000,
        unused ->
            random
                .ints(1 + random.nextInt(9), 0, alphabet.length())
                .mapToObj(at -> alphabet.substring(at, at + 1))
                .reduce("", String::concat));
    List<String> keys =
        writer.get(KeyRange.all()).kvs().stream().map(found -> found.key().utf8()).toList();

    for (String prefix : List.of("", "/", "a", "a/", "//", "./", "0", "\0/")) {
      List<String> expected =
          keys.stream()
              .filter(key -> key.startsWith(prefix) && !key.equals(prefix))
              .map(key -> key.substring(prefix.length()).replaceFirst("/.*", "/"))
              .distinct()
              .toList();
      assertThat(kv.children(prefix)).as("the children of %s", prefix).isEqualTo(expected);
    }
  }

  @Test
  void failsAndShowsTheKeyIfTheNameOfAChildIsNotUtf8() {
    Bytes binary = Bytes.of((byte) 0xff);
    writer.put(Bytes.utf8("app/ok/").append(binary), Bytes.EMPTY);

    EtcdException failure = failureOf(() -> kv.children("app/ok/"));

    assertThat(failure.code()).isEqualTo(Code.UNDECODABLE);
    assertThat(failure).hasMessageContainingAll("children: ", "\"app/ok/\\xff\"", "scan");
    assertThat(kv.children("app/")).containsExactly("ok/");
  }

  @Test
  void readsLessThan200KbForFiveChildrenWith100000Descendants() {
    put(100_000, i -> "tenants/tenant-%d/orders/%08d".formatted(i % 5, i));

    assertThat(kv.children("tenants/"))
        .containsExactly("tenant-0/", "tenant-1/", "tenant-2/", "tenant-3/", "tenant-4/");

    assertThat(pages.bytes()).isPositive().isLessThan(200_000);
  }

  @Test
  void readsTenThousandPlainKeysInFewPagesAndEachKeyOnce() {
    put(10_000, "flat/%05d"::formatted);

    assertThat(kv.children("flat/")).hasSize(10_000).isSorted();

    assertThat(pages.keys()).isEqualTo(10_000);
    assertThat(pages.count()).isLessThan(2 * 10_000 / 400);
  }

  @Test
  void needsFarFewerRequestsThanChildrenIfThereAreManySmallDirectories() {
    put(20_000, i -> "users/%04d/%d".formatted(i / 40, i % 40));

    assertThat(kv.children("users/")).hasSize(500);

    assertThat(pages.count()).isLessThan(125);
  }

  /** With one range for all remaining keys, etcd would count each key about 100 times. */
  @Test
  void doesNotMakeEtcdCountAllKeysAgainForEachChild() {
    put(100_000, i -> "users/%03d/%d".formatted(i % 200, i));

    assertThat(kv.children("users/"))
        .isEqualTo(IntStream.range(0, 200).mapToObj("%03d/"::formatted).toList());

    assertThat(pages.countedKeys()).isLessThan(25 * 100_000);
  }

  @Test
  void readsAllPagesAtTheRevisionOfTheFirst() {
    CompletableFuture<List<String>> listing = startAndHoldFirstPage();

    writer.delete("z");
    put("new");
    pages.release();

    assertThat(listing).succeedsWithin(PATIENCE).isEqualTo(List.of("a/", "z"));
  }

  @Test
  void startsAgainIfItsRevisionIsCompacted() {
    CompletableFuture<List<String>> listing = startAndHoldFirstPage();

    writer.delete(KeyRange.prefix("a/"));
    Revision latest = writer.put("new", "").header().revision();
    writer.compact(latest);
    pages.release();

    assertThat(listing).succeedsWithin(PATIENCE).isEqualTo(List.of("new", "z"));
  }

  @Test
  void reportsTheCompactionsIfEachRestartIsCompactedToo() {
    CompletableFuture<List<String>> listing = startAndHoldFirstPage();

    for (int attempt = 1; attempt <= 4; attempt++) {
      int firstPages = attempt;
      await().until(() -> pages.count() == firstPages);
      writer.compact(writer.put("new", "").header().revision());
      pages.releaseAndHoldNextPage();
    }

    assertThat(listing)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("children: etcd compacted its history during each of 4 attempts");
  }

  @Test
  void readsNoFurtherPageAfterItIsCancelled() {
    CompletableFuture<List<String>> listing = startAndHoldFirstPage();

    listing.cancel(false);
    pages.release();

    assertThat(etcd.close(PATIENCE)).as("whether all calls have ended").isTrue();
    assertThat(pages.count()).isOne();
  }

  @Test
  void aGracefulCloseWaitsForAllPages() {
    CompletableFuture<List<String>> listing = startAndHoldFirstPage();

    CompletableFuture<Boolean> closed = CompletableFuture.supplyAsync(() -> etcd.close(PATIENCE));
    await().until(() -> kv.async().get("z").handle((found, failure) -> failure != null).join());
    pages.release();

    assertThat(listing).succeedsWithin(PATIENCE).isEqualTo(List.of("a/", "z"));
    assertThat(closed).succeedsWithin(PATIENCE).isEqualTo(true);
  }

  @Test
  void reportsItsOwnNameAndTimeoutIfAPageIsOverdue() {
    put("a");
    etcd.awaitReady(PATIENCE);
    pages.hold();

    EtcdException failure =
        failureOf(() -> kv.with(call -> call.timeout(Duration.ofMillis(300))).children(""));
    pages.release();

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.operation()).isEqualTo("children");
  }

  /** Starts to list the children {@code a/} and {@code z}, which takes more than one page. */
  private CompletableFuture<List<String>> startAndHoldFirstPage() {
    put(500, i -> "a/" + i);
    put("z");
    pages.hold();
    CompletableFuture<List<String>> listing = kv.async().children("");
    await().until(() -> pages.count() == 1);
    return listing;
  }

  private void put(String... keys) {
    put(Stream.of(keys));
  }

  private void put(int count, IntFunction<String> key) {
    put(IntStream.range(0, count).mapToObj(key));
  }

  private void put(Stream<String> keys) {
    writer.putAll(keys.distinct().collect(toMap(key -> key, key -> "a value that is never read")));
  }

  private static EtcdException failureOf(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run);
  }
}
