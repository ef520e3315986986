package dev.rondo.etcd.integration.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the page after a key. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
record PagingTest(SingleMember member) {
  private static final Bytes LAST = Bytes.of((byte) 0xff);
  private static final List<Bytes> KEYS =
      Stream.concat(
              Stream.of("\0", "\0\0", "a", "b/", "b/1", "b/1\0", "b/2", "b0", "c").map(Bytes::utf8),
              Stream.of(LAST))
          .toList();
  private static final List<KeyRange> RANGES =
      List.of(
          KeyRange.all(),
          KeyRange.prefix("b/"),
          KeyRange.prefix(LAST),
          KeyRange.from("b/1"),
          KeyRange.interval("a", "b/1\0"),
          KeyRange.key("b/1"),
          KeyRange.key("\0"));

  @BeforeEach
  void deleteAllKeys() {
    member.kv().delete(KeyRange.all());
  }

  @ParameterizedTest
  @EnumSource
  void afterReturnsTheKeysInTheRangeThatFollowTheGivenKey(SortOrder order) {
    KEYS.forEach(key -> member.kv().put(key, Bytes.EMPTY));

    assertKeysFollow(member.kv(), order);
  }

  @ParameterizedTest
  @EnumSource
  void staysInsideOfANamespace(SortOrder order) {
    KvClient tenant = member.kv().namespace("m/");
    KEYS.forEach(key -> tenant.put(key, Bytes.EMPTY));
    Stream.of("m.", "m/", "m0").forEach(neighbour -> member.kv().put(neighbour, ""));

    assertKeysFollow(tenant, order);
  }

  private static void assertKeysFollow(KvClient kv, SortOrder order) {
    Comparator<Bytes> inOrder =
        order == SortOrder.ASCEND ? Comparator.naturalOrder() : Comparator.reverseOrder();
    List<Bytes> cursors = new ArrayList<>(KEYS);
    cursors.addAll(List.of(Bytes.utf8("b"), Bytes.utf8("b/15"), LAST.append(LAST)));
    for (KeyRange range : RANGES) {
      for (Bytes cursor : cursors) {
        List<Bytes> expected =
            KEYS.stream()
                .filter(key -> range.contains(key) && inOrder.compare(key, cursor) > 0)
                .sorted(inOrder)
                .toList();

        RangeResult page = kv.get(range, get -> get.after(cursor).sort(SortTarget.KEY, order));

        assertThat(keysOf(page)).as("%s after %s", range, cursor.hex()).isEqualTo(expected);
        assertThat(page.count()).isEqualTo(expected.size());
        assertThat(page.more()).isFalse();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void pagingFromAnEmptyKeyReturnsEachKeyOnce(SortOrder order) {
    KEYS.forEach(key -> member.kv().put(key, Bytes.EMPTY));
    List<Bytes> seen = new ArrayList<>();

    RangeResult page;
    do {
      Bytes last = seen.isEmpty() ? Bytes.EMPTY : seen.get(seen.size() - 1);
      page =
          member
              .kv()
              .get(KeyRange.all(), get -> get.limit(3).sort(SortTarget.KEY, order).after(last));
      assertThat(page.kvs()).hasSizeBetween(1, 3);
      seen.addAll(keysOf(page));
    } while (page.more());

    assertThat(seen).containsExactlyInAnyOrderElementsOf(KEYS);
  }

  @Test
  void worksInATransaction() {
    KEYS.forEach(key -> member.kv().put(key, Bytes.EMPTY));
    KeyRange range = KeyRange.prefix("b/");

    var pages =
        member
            .kv()
            .txn(
                Txn.of(
                    Op.get(range, get -> get.after("b/1\0")),
                    Op.get(range, get -> get.after("c"))));

    assertThat(pages.results())
        .map(page -> keysOf((RangeResult) page))
        .containsExactly(List.of(Bytes.utf8("b/2")), List.of());
  }

  @Test
  void aCursorOutsideTheRangeNeedsNoExtraPermission() {
    KeyRange range = KeyRange.prefix("b/");
    try (EtcdCluster cluster = member.backend().cluster().start();
        Etcd root = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      root.auth().addUser("root", "secret");
      root.auth().grantRole("root", "root");
      root.auth().addRole("reader");
      root.auth().grantPermission("reader", Permission.read(range));
      root.auth().addUser("app", "secret");
      root.auth().grantRole("app", "reader");
      root.auth().enable();

      try (Etcd app = Etcd.builder().endpoints(cluster.endpoints()).user("app", "secret").build()) {
        assertThat(app.kv().get(range, get -> get.after("z")).kvs()).isEmpty();
        assertThat(app.kv().get(range, get -> get.after("a")).kvs()).isEmpty();
      }
    }
  }

  @Test
  void rejectsSortingByAnythingButTheKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                member
                    .kv()
                    .get(
                        KeyRange.all(),
                        get -> get.after("a").sort(SortTarget.MOD, SortOrder.ASCEND)))
        .withMessage("after(...) requires sorting by KEY, but the sort target was MOD");
  }

  private static List<Bytes> keysOf(RangeResult page) {
    return page.kvs().stream().map(KeyValue::key).toList();
  }
}
