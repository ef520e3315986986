package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient.Version;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * One connection that can leave a body unfinished and a response unread. With HTTP/1 it carries one
 * request. Bodies are written with single quotes.
 */
final class RawClient implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int FRAME_BYTES = 16 * 1024;

  private final Socket socket;
  private final DataInputStream in;
  private final boolean isHttp2;
  private int stream = -1;

  RawClient(String endpoint, Version version) throws IOException {
    var address = URI.create(endpoint);
    socket = new Socket(address.getHost(), address.getPort());
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    isHttp2 = version == Version.HTTP_2;
    if (isHttp2) {
      write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      frame(SETTINGS, 0, 0, new byte[0]);
    }
  }

  /** Sends a whole request. */
  RawClient post(String path, String body) throws IOException {
    return begin(path, body).finish();
  }

  /** Sends a request, except for a last space. */
  RawClient begin(String path, String body) throws IOException {
    var bytes = body.replace('\'', '"').getBytes(US_ASCII);
    if (!isHttp2) {
      write("POST " + path + " HTTP/1.0\r\nContent-Length: " + (bytes.length + 1) + "\r\n\r\n");
      socket.getOutputStream().write(bytes);
      return this;
    }
    stream += 2;
    var headers = new ByteArrayOutputStream();
    // HPACK: POST and http by their indexes, then a path.
    headers.write(new byte[] {(byte) 0x83, (byte) 0x86, 4, (byte) path.length()});
    headers.write(path.getBytes(US_ASCII));
    frame(HEADERS, END_HEADERS, stream, headers.toByteArray());
    for (int from = 0; from < bytes.length; from += FRAME_BYTES) {
      int to = Math.min(from + FRAME_BYTES, bytes.length);
      frame(DATA, 0, stream, Arrays.copyOfRange(bytes, from, to));
    }
    return this;
  }

  /** Ends the body of the latest request. */
  RawClient finish() throws IOException {
    if (isHttp2) {
      frame(DATA, END_STREAM, stream, new byte[] {' '});
    } else {
      write(" ");
    }
    return this;
  }

  /** Waits for the first byte of a response of HTTP/1, or for the first data of HTTP/2. */
  RawClient awaitResponse() throws IOException {
    while (true) {
      in.mark(Integer.BYTES);
      int start = in.readInt();
      in.reset();
      if (!isHttp2 || (start & 0xff) == DATA) {
        return this;
      }
      in.skipNBytes(9 + (start >>> 8));
    }
  }

  /** Reads the response to the latest request, and returns its last bytes. */
  String response() throws IOException {
    var tail = new StringBuilder();
    if (isHttp2) {
      readStream(tail);
    } else {
      for (var part = in.readNBytes(FRAME_BYTES);
          part.length > 0;
          part = in.readNBytes(FRAME_BYTES)) {
        append(tail, part);
      }
    }
    return tail.toString();
  }

  private void readStream(StringBuilder tail) throws IOException {
    var unlimited = ByteBuffer.allocate(Integer.BYTES).putInt(1 << 29).array();
    frame(WINDOW_UPDATE, 0, 0, unlimited);
    frame(WINDOW_UPDATE, 0, stream, unlimited);
    while (true) {
      int start = in.readInt();
      int flags = in.readByte();
      boolean isLatest = in.readInt() == stream;
      var payload = in.readNBytes(start >>> 8);
      if (isLatest && (start & 0xff) == RESET) {
        tail.append("reset");
        return;
      }
      if (isLatest && (start & 0xff) == DATA) {
        append(tail, payload);
        if ((flags & END_STREAM) != 0) {
          return;
        }
      }
    }
  }

  private static void append(StringBuilder tail, byte[] part) {
    tail.append(new String(part, US_ASCII)).delete(0, Math.max(0, tail.length() - 500));
  }

  private void frame(int type, int flags, int id, byte[] payload) throws IOException {
    var frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(id).put(payload);
    socket.getOutputStream().write(frame.array());
  }

  private void write(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(US_ASCII));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
