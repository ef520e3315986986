package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages and the status of a gateway call. It prints a piece only when the socket has
 * taken the previous one.
 *
 * <p>All state is confined to the event loop.
 */
final class GatewayResponse {
  private record UnsentMessage(JsonPrinter json, Runnable onSent) {}

  private final ResponseWriter writer;
  private final boolean isUnary;
  private final Queue<UnsentMessage> unsent = new ArrayDeque<>();
  private @Nullable Status status; // null until the call has ended
  private boolean begun;
  private boolean writing;

  GatewayResponse(ResponseWriter writer, boolean isUnary) {
    this.writer = writer;
    this.isUnary = isUnary;
  }

  /** Adds a message. That of a unary call waits for the status. */
  void add(Message message, Runnable onSent) {
    if (isUnary) {
      unsent.add(new UnsentMessage(new JsonPrinter("", message, ""), onSent));
    } else {
      unsent.add(new UnsentMessage(new JsonPrinter("{\"result\":", message, "}\n"), onSent));
      writeNext();
    }
  }

  /** Ends the response, after the messages that were added. */
  void end(Status status) {
    this.status = status;
    if (!isUnary) {
      writeNext();
    } else if (status.isOk() && !unsent.isEmpty()) {
      beginUnary(unsent.element().json());
    } else {
      writer.send(GatewayErrors.reply(status));
    }
  }

  /** A response of one piece is sent with its length. */
  private void beginUnary(JsonPrinter json) {
    var first = json.next();
    if (json.hasNext()) {
      write(first);
    } else {
      writer.send(new HttpReply(HttpResponseStatus.OK, HttpReply.JSON, first));
    }
  }

  private void writeNext() {
    if (writing) {
      return;
    }
    if (!unsent.isEmpty()) {
      write(unsent.element().json().next());
    } else if (status != null) {
      begin(GatewayErrors.httpStatus(status));
      writer.end(status.isOk() ? ByteString.EMPTY : GatewayErrors.streamLine(status));
    }
  }

  /** A write fails only if the client is gone, and then nothing more is written. */
  private void write(ByteString piece) {
    writing = true;
    begin(HttpResponseStatus.OK);
    writer
        .write(piece)
        .addListener(
            written -> {
              if (written.isSuccess()) {
                writer.loop().execute(this::pieceWritten);
              }
            });
  }

  private void pieceWritten() {
    if (!unsent.element().json().hasNext()) {
      unsent.remove().onSent().run();
    }
    writing = false;
    writeNext();
  }

  private void begin(HttpResponseStatus httpStatus) {
    if (!begun) {
      begun = true;
      writer.begin(httpStatus, HttpReply.JSON);
    }
  }
}
