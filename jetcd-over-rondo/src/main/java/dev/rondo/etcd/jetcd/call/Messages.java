package dev.rondo.etcd.jetcd.call;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.watch.WatchEvent;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.MethodDescriptor;

/** Converts between Rondo's types and the protobuf messages in jetcd's package. */
public final class Messages {
  private Messages() {}

  /**
   * Converts a message to the equivalent class of {@code parser}, by serializing and parsing it.
   */
  public static <T> T as(Parser<T> parser, MessageLite message) {
    try {
      return parser.parseFrom(message.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "internal error: cannot convert a protobuf message between jetcd's and Rondo's classes;"
              + " this is probably a bug in the jetcd bridge",
          e);
    }
  }

  /**
   * Returns a copy of one of Rondo's RPC definitions that sends and receives jetcd's message
   * classes.
   */
  public static <Q, R extends Message> Rpc<Q, R> rpc(Rpc<?, ?> row, MethodDescriptor<Q, R> method) {
    return row.withMessages(method, Messages::headerOf);
  }

  /**
   * Returns a copy of {@code rpc} that can convert its requests to Rondo's message class with
   * {@code parser}. Rondo inspects the converted request in order to explain a failure.
   */
  public static <Q extends MessageLite, R> Rpc<Q, R> examined(Parser<?> parser, Rpc<Q, R> rpc) {
    return rpc.examinedAs(request -> as(parser, request));
  }

  /** Converts a key or a value to Rondo's type, without copying the bytes. */
  public static Bytes bytes(ByteSequence bytes) {
    return Wire.bytes(bytes.toByteString());
  }

  /** Converts Rondo's response header to jetcd's message. */
  public static ResponseHeader of(dev.rondo.etcd.api.ResponseHeader header) {
    return ResponseHeader.newBuilder()
        .setClusterId(header.clusterId())
        .setMemberId(header.memberId().value())
        .setRevision(header.revision().value())
        .setRaftTerm(header.raftTerm())
        .build();
  }

  /** Converts Rondo's key-value pair to jetcd's message. */
  public static KeyValue of(dev.rondo.etcd.api.KeyValue kv) {
    return KeyValue.newBuilder()
        .setKey(Wire.bytes(kv.key()))
        .setValue(Wire.bytes(kv.value()))
        .setVersion(kv.version())
        .setCreateRevision(kv.createRevision().value())
        .setModRevision(kv.modRevision().value())
        .setLease(kv.lease().value())
        .build();
  }

  /** Converts Rondo's watch event to jetcd's message. */
  public static Event of(WatchEvent.Change change) {
    Event.Builder event = Event.newBuilder();
    change.prevKv().map(Messages::of).ifPresent(event::setPrevKv);
    if (change instanceof WatchEvent.Put put) {
      return event.setKv(of(put.kv())).build();
    }
    KeyValue.Builder deleted =
        KeyValue.newBuilder()
            .setKey(Wire.bytes(change.key()))
            .setModRevision(change.revision().value());
    return event.setType(Event.EventType.DELETE).setKv(deleted).build();
  }

  /** Converts jetcd's header message to the message class that Rondo's connection reads. */
  public static dev.rondo.etcd.wire.ResponseHeader toWire(ResponseHeader header) {
    return dev.rondo.etcd.wire.ResponseHeader.newBuilder()
        .setClusterId(header.getClusterId())
        .setMemberId(header.getMemberId())
        .setRevision(header.getRevision())
        .setRaftTerm(header.getRaftTerm())
        .build();
  }

  /**
   * Extracts the header from any response by protobuf reflection, which is fast enough for
   * infrequent calls.
   */
  private static dev.rondo.etcd.wire.ResponseHeader headerOf(Message response) {
    return toWire(
        (ResponseHeader)
            response.getField(response.getDescriptorForType().findFieldByName("header")));
  }
}
