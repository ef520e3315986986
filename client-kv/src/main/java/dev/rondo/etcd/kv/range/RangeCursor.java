package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The position in a read of a large range: the pages that have been read ahead, and the parts that
 * have not been read yet. It decides what to request next, and {@link RangeReader} sends those
 * requests. Immutable, so a read that has failed can be repeated from the same cursor.
 */
public final class RangeCursor {
  /**
   * The most pages to read ahead. The futures of these pages are complete at once, so the limit
   * also bounds the stack of a caller that requests each page in the callback of the previous one.
   */
  private static final int MAX_PAGES_AHEAD = 32;

  private static final long UNKNOWN = Long.MAX_VALUE;

  sealed interface Part permits UnreadRange, Response {}

  /**
   * The response to one request.
   *
   * @param count the number of keys in the requested range, including those beyond the limit
   * @param bytes the size of the response
   * @param nextSize the page size that this response suggests
   */
  record Response(
      ResponseHeader header,
      List<KeyValue> kvs,
      boolean hasMore,
      long count,
      long bytes,
      PageSize nextSize)
      implements Part {}

  private final List<Part> parts; // in key order
  private final Revision revision;
  private final PageSize size;
  private final long remaining; // the number of keys in all parts, or UNKNOWN
  private final boolean isDivided; // whether responses have ceased to count all remaining keys

  private RangeCursor(
      List<Part> parts, Revision revision, PageSize size, long remaining, boolean isDivided) {
    this.parts = parts;
    this.revision = revision;
    this.size = size;
    this.remaining = remaining;
    this.isDivided = isDivided;
  }

  private RangeCursor with(List<Part> others, long keys) {
    return new RangeCursor(others, revision, size, keys, isDivided || others.size() > 1);
  }

  /**
   * Returns the position at the start of {@code range}.
   *
   * @param revision the revision to read at, or {@link Revision#NONE} for the newest
   * @param maxKeys the most keys in a page; see {@link RangeReader#safePageKeys}
   */
  public static RangeCursor start(KeyRange range, Revision revision, int maxKeys) {
    return new RangeCursor(
        List.of(UnreadRange.whole(range)), revision, PageSize.first(maxKeys), UNKNOWN, false);
  }

  /** Returns the revision of all pages. Until the first response, this can be {@code NONE}. */
  Revision revision() {
    return revision;
  }

  /** Returns the size of the next page. */
  public PageSize size() {
    return size;
  }

  /** Returns this position with another page size. */
  public RangeCursor with(PageSize other) {
    return new RangeCursor(parts, revision, other, remaining, isDivided);
  }

  /** Returns the number of keys that follow, if it is known. */
  OptionalLong remaining() {
    return remaining == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(remaining);
  }

  /** Returns whether all pages have been returned. */
  public boolean isAtEnd() {
    return parts.isEmpty() || remaining == 0;
  }

  /** Returns whether {@code range} overlaps a part that has not been read yet. */
  boolean willRead(KeyRange range) {
    return parts.stream()
        .anyMatch(part -> part instanceof UnreadRange it && KeyRanges.overlap(it.keys(), range));
  }

  /** Returns a cursor that requests no key in {@code hole}. Pages that were read ahead remain. */
  RangeCursor skipping(KeyRange hole) {
    return willRead(hole) ? with(without(hole), UNKNOWN) : this;
  }

  /** Like {@link #skipping(KeyRange)}, if the number of keys that this skips is known. */
  RangeCursor skipping(KeyRange hole, long keys) {
    return with(without(hole), remaining - keys);
  }

  private List<Part> without(KeyRange hole) {
    List<Part> left = new ArrayList<>();
    for (Part part : parts) {
      left.addAll(part instanceof UnreadRange unread ? unread.minus(hole) : List.of(part));
    }
    return left;
  }

  /** Returns the first part: the next page if it has been read, and otherwise its range. */
  Part first() {
    return parts.get(0);
  }

  /** Returns the position after {@code page}, which must be the {@linkplain #first first part}. */
  RangeCursor after(Response page) {
    long left = remaining == UNKNOWN ? UNKNOWN : remaining - page.kvs().size();
    return with(List.copyOf(parts.subList(1, parts.size())), left);
  }

  /**
   * The requests to send at the same time.
   *
   * @param cursor the position, with each requested range as a part of its own
   * @param ranges the ranges to request. The first one contains the next page.
   */
  record Round(RangeCursor cursor, List<UnreadRange> ranges) {}

  /**
   * Returns the requests to send next.
   *
   * @param maxBytesAhead the size of the waiting pages at which no further page is read ahead
   */
  Round nextRound(long maxBytesAhead) {
    List<Response> ahead =
        parts.stream().filter(Response.class::isInstance).map(Response.class::cast).toList();
    boolean hasRoom =
        ahead.size() < MAX_PAGES_AHEAD
            && ahead.stream().mapToLong(Response::bytes).sum() < maxBytesAhead;
    int wanted = hasRoom ? size.concurrentRequests() : 1;
    List<Part> divided = new ArrayList<>(parts);
    List<UnreadRange> ranges = new ArrayList<>();
    for (int i = 0; i < divided.size() && ranges.size() < wanted; i++) {
      if (divided.get(i) instanceof UnreadRange unread) {
        List<UnreadRange> sections = unread.split();
        divided.remove(i);
        divided.addAll(i, sections);
        ranges.add(sections.get(0));
      }
    }
    return new Round(with(divided, remaining), ranges);
  }

  /**
   * Returns this position with the responses of a round in place of the ranges that they cover. The
   * first part must have a response.
   */
  RangeCursor after(Map<UnreadRange, Response> responses) {
    Response first = Objects.requireNonNull(responses.get((UnreadRange) first()));
    double sectionKeys = size.sectionKeys();
    double wideKeys = isDivided ? 2 * sectionKeys : sectionKeys; // a section may miss its target
    PageSize next = first.nextSize();
    List<Part> updated = new ArrayList<>();
    UnaryOperator<UnreadRange> correction = UnaryOperator.identity();
    for (Part part : parts) {
      if (!(part instanceof UnreadRange range)) {
        updated.add(part);
      } else if (!responses.containsKey(range)) {
        updated.add(correction.apply(range));
        correction = UnaryOperator.identity();
      } else {
        Response response = responses.get(range);
        if (!response.kvs().isEmpty()) {
          updated.add(response);
        }
        if (response.hasMore()) {
          updated.add(range.after(response.kvs(), response.count() > wideKeys, sectionKeys));
        }
        correction = rest -> rest.following(range, response.count(), sectionKeys);
        next = response.nextSize().isSmallerThan(next) ? response.nextSize() : next;
      }
    }
    return new RangeCursor(
        updated.isEmpty() ? List.of(first) : updated,
        revision.equals(Revision.NONE) ? first.header().revision() : revision,
        next,
        isDivided ? remaining : first.count(),
        isDivided);
  }
}
