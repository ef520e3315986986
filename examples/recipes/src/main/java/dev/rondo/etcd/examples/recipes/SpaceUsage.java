package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Shows which keys take the space in etcd, and how much of the database is history or free. */
public final class SpaceUsage {
  private static final int ROWS = 20;
  private static final int PAGE_KEYS = 100; // bounds the values that etcd loads for one request

  /** A group of keys, and the total size of these keys and their values. */
  private record Usage(Bytes name, long keys, long bytes) {
    Usage plus(long moreKeys, long moreBytes) {
      return new Usage(name, keys + moreKeys, bytes + moreBytes);
    }
  }

  private final Etcd etcd;
  private final Bytes prefix;
  private final PrintStream out;
  private final List<Usage> largest = new ArrayList<>();
  private Usage group = new Usage(Bytes.EMPTY, 0, 0); // the group that is being read
  private Usage others = new Usage(Bytes.utf8("(others)"), 0, 0);
  private Usage total = new Usage(Bytes.utf8("(total)"), 0, 0);

  private SpaceUsage(Etcd etcd, String prefix, PrintStream out) {
    this.etcd = etcd;
    this.prefix = Bytes.utf8(prefix);
    this.out = out;
  }

  /** Takes the endpoints and, optionally, a prefix. */
  public static void main(String[] arguments) {
    if (arguments.length < 1 || arguments.length > 2) {
      System.err.println("usage: SpaceUsage ENDPOINTS [PREFIX]");
      System.exit(2);
    }
    try (Etcd etcd = Etcd.builder().fromEnvironment().endpoints(arguments[0]).build()) {
      report(etcd, arguments.length == 2 ? arguments[1] : "", System.out);
    }
  }

  /** Prints the largest groups of keys under the prefix, and the database size at each endpoint. */
  public static void report(Etcd etcd, String prefix, PrintStream out) {
    SpaceUsage usage = new SpaceUsage(etcd, prefix, out);
    usage.readKeys();
    usage.printKeys();
    etcd.connection().endpoints().forEach(each -> usage.printDatabase(each.endpoint()));
  }

  private void readKeys() {
    KeyRange range = KeyRange.prefix(prefix);
    Bytes next = range.start();
    while (true) {
      try {
        KeyRange rest = new KeyRange(next, range.end());
        for (KeyValue kv : etcd.kv().scan(rest, scan -> scan.pageSize(PAGE_KEYS))) {
          count(kv);
          next = kv.key().append(Bytes.of((byte) 0));
        }
        finishGroup();
        return;
      } catch (EtcdException e) {
        if (e.code() != Code.COMPACTED) {
          throw e;
        }
        out.println("etcd has compacted its history; reading the rest at a newer revision");
      }
    }
  }

  /** Keys arrive in order, so a group is complete when the first key of the next group arrives. */
  private void count(KeyValue kv) {
    Bytes name = groupOf(kv.key());
    if (!name.equals(group.name())) {
      finishGroup();
      group = new Usage(name, 0, 0);
    }
    long bytes = (long) kv.key().size() + kv.value().size();
    group = group.plus(1, bytes);
    total = total.plus(1, bytes);
    if (total.keys() % 10_000 == 0) {
      out.printf(Locale.ROOT, "read %,d keys, %,d bytes%n", total.keys(), total.bytes());
    }
  }

  /** Returns the key up to the first slash after the prefix, or else the whole key. */
  private Bytes groupOf(Bytes key) {
    for (int i = prefix.size(); i < key.size(); i++) {
      if (key.at(i) == '/') {
        return Bytes.of(Arrays.copyOf(key.toByteArray(), i + 1));
      }
    }
    return key;
  }

  private void finishGroup() {
    if (group.keys() > 0) {
      largest.add(group);
      largest.sort(Comparator.comparingLong(Usage::bytes).reversed());
    }
    if (largest.size() > ROWS) {
      Usage smallest = largest.remove(ROWS);
      others = others.plus(smallest.keys(), smallest.bytes());
    }
  }

  private void printKeys() {
    out.printf("%15s %11s%n", "bytes", "keys");
    largest.forEach(this::print);
    if (others.keys() > 0) {
      print(others);
    }
    print(total);
  }

  private void print(Usage usage) {
    String name = usage.name().utf8().replaceAll("\\p{Cc}", "?"); // a key may be binary
    out.printf(Locale.ROOT, "%,15d %,11d  %s%n", usage.bytes(), usage.keys(), name);
  }

  private void printDatabase(Endpoint endpoint) {
    out.printf("%n%s%n", endpoint);
    try {
      MemberStatus status = etcd.maintenance().status(endpoint);
      printSize(total.bytes(), "the keys above");
      printSize(
          Math.max(0, status.dbSizeInUse() - total.bytes()),
          prefix.isEmpty() ? "history and overhead" : "other keys, history and overhead");
      printSize(status.dbSize() - status.dbSizeInUse(), "free");
      printSize(status.dbSize(), "database file");
      status.dbSizeQuota().ifPresent(quota -> printSize(quota, "quota"));
      status.errors().forEach(error -> out.println("  problem: " + error.strip()));
    } catch (EtcdException e) {
      out.println("  no status: " + e.getMessage());
    }
  }

  private void printSize(long bytes, String what) {
    out.printf(Locale.ROOT, "%,15d  %s%n", bytes, what);
  }
}
