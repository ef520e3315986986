package dev.rondo.etcd.spring.connection;

import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Sets the default level of gRPC's Netty logger to INFO. At DEBUG, that logger prints what gRPC
 * sends, so setting all loggers to DEBUG would put passwords and tokens into the log. Any other
 * property source can override this default.
 */
final class GrpcLogLevel implements EnvironmentPostProcessor {
  private static final String PROPERTY = "logging.level.io.grpc.netty.NettyClientHandler";

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    // Adding our source last is not enough, because Spring later moves the application's default
    // properties to the end.
    if (!environment.containsProperty(PROPERTY)) {
      environment
          .getPropertySources()
          .addLast(new MapPropertySource("rondoLogging", Map.of(PROPERTY, "info")));
    }
  }
}
