package dev.rondo.etcd.examples.restart;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A web service, which the starter registers. It answers with the name of the instance. */
@EnableAutoConfiguration
@RestController
final class WebOrders {
  private final String name;

  WebOrders(Environment environment) {
    this.name = environment.getRequiredProperty("instance");
  }

  @PostMapping("/orders")
  String accept() {
    return name;
  }

  static ConfigurableApplicationContext serve(List<String> endpoints, String name) {
    return application(WebOrders.class, "web-orders", endpoints)
        .properties("instance=" + name)
        .run();
  }

  /** The application that calls the service through Spring's load balancer. */
  @EnableAutoConfiguration
  static final class Checkout {
    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
      return RestClient.builder();
    }
  }

  static ConfigurableApplicationContext startCheckout(List<String> endpoints) {
    return application(Checkout.class, "checkout", endpoints).web(WebApplicationType.NONE).run();
  }

  /** Nothing retries a POST, so each failure shows. */
  static String place(RestClient client) {
    return Objects.requireNonNull(
        client.post().uri("http://web-orders/orders").retrieve().body(String.class));
  }

  private static SpringApplicationBuilder application(
      Class<?> beans, String name, List<String> endpoints) {
    return new SpringApplicationBuilder(beans)
        .registerShutdownHook(false)
        .properties(
            "spring.application.name=" + name,
            "rondo.etcd.endpoints=" + String.join(",", endpoints));
  }
}
