package dev.rondo.etcd.companion.http;

import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;

/**
 * Shows the messages of a service as streams, as {@link ServerInterceptors#useInputStreamMessages}
 * does, but without its buffer. Behind that buffer gRPC serializes a whole response into one array.
 * Without it, the gateway gets the service's own message, which shares its values with the store.
 */
public final class UnparsedMessages implements Marshaller<InputStream> {
  private UnparsedMessages() {}

  /** Returns the service with streams for messages. */
  public static ServerServiceDefinition of(ServerServiceDefinition service) {
    return ServerInterceptors.useMarshalledMessages(service, new UnparsedMessages());
  }

  @Override
  public InputStream stream(InputStream message) {
    return message;
  }

  @Override
  public InputStream parse(InputStream message) {
    return message;
  }
}
