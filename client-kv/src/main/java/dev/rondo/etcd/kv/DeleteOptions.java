package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.wire.DeleteRangeRequest;
import java.util.function.Consumer;

/**
 * Options for deleting keys. By default, the deleted keys are not returned. Set the options in the
 * lambda that you pass to {@code delete}, and do not use this object after the lambda has returned.
 */
public final class DeleteOptions {
  private final DeleteRangeRequest.Builder request = DeleteRangeRequest.newBuilder();

  private DeleteOptions() {}

  /** Returns a request with these options, but without keys. */
  static DeleteRangeRequest request(Consumer<DeleteOptions> options) {
    DeleteOptions chosen = new DeleteOptions();
    requireNonNull(options, "options").accept(chosen);
    return chosen.request.build();
  }

  /** Makes the call return the deleted keys and their values in {@link DeleteResult#previous}. */
  public DeleteOptions prevKv() {
    return prevKv(true);
  }

  /** Sets or unsets {@link #prevKv()}. */
  public DeleteOptions prevKv(boolean isSet) {
    request.setPrevKv(isSet);
    return this;
  }

  /** Returns the options that are set. */
  @Override
  public String toString() {
    return request.getPrevKv() ? "DeleteOptions[prevKv]" : "DeleteOptions[]";
  }
}
