package dev.rondo.etcd.spring.connection;

import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps passwords and tokens out of the log when all loggers are set to DEBUG, where gRPC prints
 * what it sends. Any other source of properties can override this default.
 */
final class GrpcLogLevel implements EnvironmentPostProcessor {
  private static final String PROPERTY = "logging.level.io.grpc.netty.NettyClientHandler";

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    // Being last is not enough: Spring moves its default properties behind ours.
    if (!environment.containsProperty(PROPERTY)) {
      environment
          .getPropertySources()
          .addLast(new MapPropertySource("rondoLogging", Map.of(PROPERTY, "info")));
    }
  }
}
