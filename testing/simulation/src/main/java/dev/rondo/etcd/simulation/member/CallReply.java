package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import io.grpc.Status;
import java.util.function.Consumer;

/** The way back to the caller of one call. Nothing is sent after its end. */
public final class CallReply {
  private final Consumer<MessageLite> onResponse;
  private final Consumer<Status> onEnd;
  private boolean isEnded;

  /** Creates a way back that has not ended. */
  public CallReply(Consumer<MessageLite> onResponse, Consumer<Status> onEnd) {
    this.onResponse = onResponse;
    this.onEnd = onEnd;
  }

  /** Sends a response. */
  public void send(MessageLite response) {
    if (!isEnded) {
      onResponse.accept(response);
    }
  }

  /** Ends the call. */
  public void end(Status status) {
    if (!isEnded) {
      isEnded = true;
      onEnd.accept(status);
    }
  }

  /** Sends the only response, and ends the call. */
  void finish(MessageLite response) {
    send(response);
    end(Status.OK);
  }

  /** Runs {@code serve}, and ends the call with the error of etcd that it may throw. */
  void endIfRefused(Runnable serve) {
    try {
      serve.run();
    } catch (EtcdErrorException refusal) {
      end(refusal.error().status());
    }
  }

  boolean isEnded() {
    return isEnded;
  }
}
