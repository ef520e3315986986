package dev.rondo.etcd.companion.engine.apply;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import java.util.function.Function;

/** The keys that one request reads. */
public interface View {
  /** Returns the newest revision that can be read. */
  long revision();

  /**
   * Reads keys like {@link Store#range}.
   *
   * @param revision 0 or less for the newest
   */
  Store.Page range(Interval keys, long revision, long limit);

  /** Counts keys like {@link Store#count}. */
  Store.Page count(Interval keys, long revision);

  /**
   * Reads at the newest revision, even if keys are written and revisions compacted in the meantime.
   */
  static <T> T atNewest(Store store, Function<View, T> read) {
    while (true) {
      var view = new Fixed(store, store.revision());
      try {
        return read.apply(view);
      } catch (EtcdErrorException e) {
        if (e.error() != EtcdError.COMPACTED || store.compactRevision() <= view.revision()) {
          throw e;
        }
        // A compaction has removed the revision since then: retry with the new one.
      }
    }
  }

  /** Reads the store at a fixed revision, regardless of later writes. */
  record Fixed(Store store, long revision) implements View {
    @Override
    public Store.Page range(Interval keys, long at, long limit) {
      return asOfNow(store.range(keys, readable(at), limit));
    }

    @Override
    public Store.Page count(Interval keys, long at) {
      return asOfNow(store.count(keys, readable(at)));
    }

    private long readable(long at) {
      if (at > revision) {
        throw EtcdError.FUTURE_REVISION.exception();
      }
      return at > 0 ? at : revision;
    }

    private Store.Page asOfNow(Store.Page page) {
      return new Store.Page(page.keyValues(), page.count(), revision);
    }
  }

  /** Reads the store at the revision that is the newest at each call. */
  record Newest(Store store) implements View {
    @Override
    public long revision() {
      return store.revision();
    }

    @Override
    public Store.Page range(Interval keys, long at, long limit) {
      return store.range(keys, at, limit);
    }

    @Override
    public Store.Page count(Interval keys, long at) {
      return store.count(keys, at);
    }
  }

  /** Reads the store within a transaction that is still open, including its own writes. */
  record Changing(Store.Transaction change, long before) implements View {
    @Override
    public long revision() {
      return change.isChanged() ? before + 1 : before;
    }

    @Override
    public Store.Page range(Interval keys, long at, long limit) {
      return change.range(keys, at, limit);
    }

    @Override
    public Store.Page count(Interval keys, long at) {
      return change.count(keys, at);
    }
  }
}
