package dev.rondo.etcd.companion.storage;

import dev.rondo.etcd.companion.storage.Store.Hash;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Writes the contents of a view, and closes the view. */
final class ViewSaver implements Store.Saver {
  private final StoreView view;
  private final List<Supplier<Hash>> hashes;
  private final AtomicBoolean closed = new AtomicBoolean();

  ViewSaver(StoreView view) {
    this.view = view;
    this.hashes = view.contents().hashes().all();
  }

  @Override
  public void writeTo(OutputStream to) throws IOException {
    if (closed.get()) {
      throw new IllegalStateException(
          "internal error: the store snapshot has already been written or closed; this is a bug in"
              + " the companion");
    }
    try (this) {
      SnapshotFormat.write(view, hashes.stream().map(Supplier::get).toList(), to);
    }
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      view.close();
    }
  }
}
