package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a contender takes part in the queue of a name. The queue consists of the contenders' keys
 * below {@code name/}, in the order of their create revisions, as in Go's {@code concurrency}
 * package and {@code etcdctl}.
 *
 * @param operation what is acquired, for messages
 * @param name the name of the lock or election
 * @param permits how many contenders may hold at a time
 * @param isReader whether the contender waits only for writers; their keys begin with a hexadecimal
 *     digit or its sign, those of readers with {@code r}
 * @param value the value of the contender's key
 */
record QueueRole(String operation, String name, int permits, boolean isReader, Bytes value) {
  private static final String READER = "r"; // begins the last part of a reader's key
  private static final Pattern KEY_END =
      Pattern.compile("/" + READER + "?([0-9a-f]+)-([0-9]{1,18})(?:@([^/]+))?$");
  private static final Pattern HOLDER_NAME = Pattern.compile("[^/\\p{Cc}\\p{Cs}]{1,128}");
  private static final String PERMITS = "permits: "; // begins the value of a semaphore's key
  private static final Pattern PERMITS_VALUE = Pattern.compile(PERMITS + "([1-9][0-9]{0,9})");

  QueueRole {
    Recipes.checkName(name);
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be at least 1, but was " + permits);
    }
  }

  static QueueRole semaphore(String name, int permits) {
    return new QueueRole("semaphore", name, permits, false, Bytes.utf8(PERMITS + permits));
  }

  /** Returns the number of permits that a contender uses; 1 unless it is one of a semaphore. */
  static long permitsOf(KeyValue contender) {
    Matcher value = PERMITS_VALUE.matcher(contender.value().utf8());
    return value.matches() ? Long.parseLong(value.group(1)) : 1;
  }

  /** A slash would make the key one of a longer name, which nobody here waits for. */
  static void checkHolderName(String name) {
    if (!HOLDER_NAME.matcher(Objects.requireNonNull(name, "name")).matches()) {
      throw new IllegalArgumentException(
          "name must have 1 to 128 characters, and no slashes or control characters, but was \""
              + name
              + '"');
    }
  }

  /**
   * Returns a new key for an acquisition.
   *
   * @param number different for each acquisition with this lease
   */
  Bytes key(LeaseId lease, long number, @Nullable String holderName) {
    String owner = hex(lease) + "-" + number + (holderName == null ? "" : "@" + holderName);
    return Bytes.utf8(name + "/" + (isReader ? READER : "") + owner);
  }

  /** Returns the number in a {@link #key} of any name; empty for other keys. */
  static OptionalLong number(Bytes key, LeaseId lease) {
    Matcher end = KEY_END.matcher(key.utf8());
    return end.find() && end.group(1).equals(hex(lease))
        ? OptionalLong.of(Long.parseLong(end.group(2)))
        : OptionalLong.empty();
  }

  /** Returns an id as Go's client writes it, with a sign if it is negative. */
  private static String hex(LeaseId lease) {
    return Long.toString(lease.value(), 16);
  }

  /** Returns the range of the keys of all contenders. */
  KeyRange keys() {
    return KeyRange.prefix(name + "/");
  }

  /** Returns the range of the keys that this contender may have to wait for. */
  KeyRange rivals() {
    return isReader ? KeyRange.interval(name + "/-", name + "/g") : keys();
  }

  /**
   * Returns the contenders' keys among those below the name, the oldest first. Whatever else lies
   * there, such as data or the contenders of a longer name, would never leave the queue.
   */
  List<KeyValue> queue(Collection<KeyValue> found) {
    int start = Bytes.utf8(name + "/").size();
    return found.stream()
        .filter(kv -> isOfContender(kv.key().from(start).utf8(), kv.lease()))
        .sorted(Comparator.comparing(KeyValue::createRevision))
        .toList();
  }

  /** Returns the contenders among {@code found} that wait for nobody, the oldest first. */
  List<LockHolder> holders(Collection<KeyValue> found) {
    List<KeyValue> queue = queue(found);
    if (queue.isEmpty()) {
      return List.of();
    }
    Stream<LockHolder> contenders = queue.stream().map(this::holder);
    return holder(queue.get(0)).isReader()
        ? contenders.takeWhile(LockHolder::isReader).toList()
        : contenders.limit(permitsOf(queue.get(0))).toList();
  }

  private LockHolder holder(KeyValue contender) {
    String end = contender.key().from(Bytes.utf8(name).size()).utf8();
    Matcher parts = KEY_END.matcher(end);
    return new LockHolder(
        Optional.ofNullable(parts.matches() ? parts.group(3) : null),
        contender.key(),
        contender.lease(),
        contender.createRevision().value(),
        end.startsWith("/" + READER));
  }

  /** Returns whether {@code owner}, the end of a key, begins with the id of the key's lease. */
  private static boolean isOfContender(String owner, LeaseId lease) {
    String id = hex(lease);
    return !lease.isNone()
        && (owner.startsWith(id) || owner.startsWith(READER + id))
        && !owner.contains("/");
  }
}
