package io.etcd.jetcd.impl;

import io.etcd.jetcd.Response;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The base class of the response types, each of which wraps one of etcd's protobuf messages. The
 * lists that subclasses build from a message are mutable, because some applications sort them.
 *
 * @param <R> the type of the protobuf message
 */
public class AbstractResponse<R> implements Response {
  private final R message;
  private final ResponseHeader header;

  /** Wraps a protobuf message and its header. */
  public AbstractResponse(R message, ResponseHeader header) {
    this.message = message;
    this.header = header;
  }

  @Override
  public Header getHeader() {
    return new MessageHeader(header);
  }

  /** Returns the protobuf message. */
  protected final R getResponse() {
    return message;
  }

  /** Returns the header of the message. */
  protected final ResponseHeader getResponseHeader() {
    return header;
  }

  /** Converts a repeated field to a mutable list. */
  protected static <M, T> List<T> listOf(List<M> field, Function<M, T> converter) {
    List<T> converted = new ArrayList<>(field.size());
    for (M element : field) {
      converted.add(converter.apply(element));
    }
    return converted;
  }

  /** Returns the whole message as text, including its keys and values. */
  @Override
  public String toString() {
    return String.valueOf(message);
  }

  private record MessageHeader(ResponseHeader header) implements Header {
    @Override
    public long getClusterId() {
      return header.getClusterId();
    }

    @Override
    public long getMemberId() {
      return header.getMemberId();
    }

    @Override
    public long getRevision() {
      return header.getRevision();
    }

    @Override
    public long getRaftTerm() {
      return header.getRaftTerm();
    }
  }
}
