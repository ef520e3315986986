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
 * Describes how a contender takes part in the queue of a lock or an election: what its key looks
 * like, and which other keys it has to wait for. The queue consists of the contenders' keys under
 * {@code name/}, ordered by create revision, as in {@code etcdctl} and the {@code concurrency}
 * package of etcd's Go client.
 *
 * @param operation what is being acquired, such as "lock", for messages
 * @param name the name of the lock or election
 * @param permits how many contenders may hold the lock at the same time
 * @param isReader whether the contender wants a read lock, and so waits only for writers. After
 *     {@code name/}, a reader's key begins with {@code r}, and a writer's key with its lease ID,
 *     that is, with a hexadecimal digit or a minus sign
 * @param value the value of the contender's key
 */
record QueueRole(String operation, String name, int permits, boolean isReader, Bytes value) {
  private static final String READER = "r"; // follows "name/" in a reader's key
  private static final Pattern KEY_END =
      Pattern.compile("/" + READER + "?([0-9a-f]+)-([0-9]{1,18})(?:@([^/]+))?$");
  private static final Pattern OWNER = Pattern.compile(READER + "?-?[1-9a-f][^/]*");
  private static final Pattern HOLDER_NAME = Pattern.compile("[^/\\p{Cc}\\p{Cs}]{1,128}");
  private static final String PERMITS = "permits: "; // prefix of a semaphore key's value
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

  /**
   * Returns the number of permits that is stored in a contender's key, or 1 if the key does not
   * belong to a semaphore.
   */
  static long permitsOf(KeyValue contender) {
    Matcher value = PERMITS_VALUE.matcher(contender.value().utf8());
    return value.matches() ? Long.parseLong(value.group(1)) : 1;
  }

  /**
   * Validates a holder name. Slashes are forbidden because the key would then appear to belong to a
   * lock with a longer name, and the contenders for this lock would not wait for it.
   */
  static void checkHolderName(String name) {
    if (!HOLDER_NAME.matcher(Objects.requireNonNull(name, "name")).matches()) {
      throw new IllegalArgumentException(
          "name must have 1 to 128 characters, and no slashes or control characters, but was \""
              + name
              + '"');
    }
  }

  /**
   * Returns the key for a new acquisition: {@code name/lease-number}, followed by the holder name
   * if there is one.
   *
   * @param number unique for each acquisition with this lease
   */
  Bytes key(LeaseId lease, long number, @Nullable String holderName) {
    String owner = hex(lease) + "-" + number + (holderName == null ? "" : "@" + holderName);
    return Bytes.utf8(name + "/" + (isReader ? READER : "") + owner);
  }

  /**
   * Extracts the number from a {@link #key} that was made with this lease, whichever lock the key
   * belongs to. Returns empty for any other key.
   */
  static OptionalLong number(Bytes key, LeaseId lease) {
    Matcher end = KEY_END.matcher(key.utf8());
    return end.find() && end.group(1).equals(hex(lease))
        ? OptionalLong.of(Long.parseLong(end.group(2)))
        : OptionalLong.empty();
  }

  /**
   * Formats a lease ID in hexadecimal as etcd's Go client does, with a minus sign if the ID is
   * negative.
   */
  private static String hex(LeaseId lease) {
    return Long.toString(lease.value(), 16);
  }

  /** Returns whether the contender has to wait for all older contenders. */
  boolean isExclusive() {
    return permits == 1 && !isReader;
  }

  /** Returns the key range that contains the keys of all contenders. */
  KeyRange keys() {
    return KeyRange.prefix(name + "/");
  }

  /**
   * Returns the range of keys that this contender may have to wait for. For a reader, the range
   * covers only the writers' keys.
   */
  KeyRange rivals() {
    return isReader ? KeyRange.interval(name + "/-", name + "/g") : keys();
  }

  /**
   * Returns a range in which to estimate the number of readers. Nearly all lease IDs that etcd
   * generates begin with a digit, whereas letters would also match foreign keys such as {@code
   * name/records/1}.
   */
  KeyRange readers() {
    return KeyRange.interval(name + "/" + READER + "0", name + "/" + READER + ":");
  }

  /**
   * Returns the contenders' keys among {@code found}, oldest first. Other keys under the prefix,
   * such as application data or the keys of a lock with a longer name, are ignored, because waiting
   * for them could block the queue forever.
   */
  List<KeyValue> queue(Collection<KeyValue> found) {
    return found.stream()
        .filter(this::isContender)
        .sorted(Comparator.comparing(KeyValue::createRevision))
        .toList();
  }

  /** Returns whether a key under {@code name/} could be a contender's, given a matching lease. */
  boolean mayBeContender(Bytes key) {
    return OWNER.matcher(owner(key)).matches();
  }

  /** Returns the part of a key after {@code name/}. */
  private String owner(Bytes key) {
    return key.from(Bytes.utf8(name).size() + 1).utf8();
  }

  /** Returns the contenders in a {@link #queue} that currently hold the lock, oldest first. */
  List<LockHolder> holders(List<KeyValue> queue) {
    if (queue.isEmpty()) {
      return List.of();
    }
    Stream<LockHolder> contenders = queue.stream().map(this::holder);
    return holder(queue.get(0)).isReader()
        ? contenders.takeWhile(LockHolder::isReader).toList()
        : contenders.limit(permitsOf(queue.get(0))).toList();
  }

  /** Returns how many contenders in a {@link #queue} are waiting, rather than holding the lock. */
  long waiters(List<KeyValue> queue) {
    long readers = queue.stream().takeWhile(kv -> owner(kv.key()).startsWith(READER)).count();
    return Math.max(0, queue.size() - Math.max(readers, permits));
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

  /**
   * Returns whether a key under {@code name/} is a contender's key: directly under that prefix, and
   * named after the lease that it is attached to. Most clients write the lease ID in hexadecimal,
   * but the {@code etcd3} package for Node.js writes it in decimal.
   */
  boolean isContender(KeyValue kv) {
    String owner = owner(kv.key());
    LeaseId lease = kv.lease();
    String id = hex(lease);
    return !lease.isNone()
        && (owner.startsWith(id)
            || owner.startsWith(READER + id)
            || owner.equals(Long.toString(lease.value())))
        && !owner.contains("/");
  }
}
