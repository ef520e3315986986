package dev.rondo.etcd.balancer.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;

/**
 * Converts between the two sets of classes that etcd's messages have: ours and those in jetcd's
 * package.
 */
public final class MessageCopies {
  /** The requests whose contents a failure depends on. */
  private static final List<MessageLite> EXAMINED =
      List.of(
          RangeRequest.getDefaultInstance(),
          PutRequest.getDefaultInstance(),
          DeleteRangeRequest.getDefaultInstance(),
          TxnRequest.getDefaultInstance(),
          LeaseRevokeRequest.getDefaultInstance(),
          LeaseKeepAliveRequest.getDefaultInstance(),
          LeaseTimeToLiveRequest.getDefaultInstance());

  private MessageCopies() {}

  /** Returns the same message in the class that {@code parser} makes. */
  public static <T> T as(Parser<T> parser, MessageLite message) {
    try {
      return parser.parseFrom(message.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the parser is for another message", e);
    }
  }

  /** Returns a request that has failed in our class, if its contents matter. */
  public static Object ours(Object request) {
    Class<?> type = request.getClass();
    for (MessageLite own : EXAMINED) {
      if (own.getClass() != type && own.getClass().getSimpleName().equals(type.getSimpleName())) {
        return as(own.getParserForType(), (MessageLite) request);
      }
    }
    return request;
  }
}
