package dev.rondo.etcd.integration.classpath.war;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Tls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import jakarta.servlet.GenericServlet;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A web application without a framework. It builds, calls and closes the client directly on
 * Tomcat's threads. {@code WarTest} configures it with the system properties {@code shop.*}.
 */
@WebListener
public final class PlainWebApplication implements ServletContextListener {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final List<String> ENDPOINTS = List.of(System.getProperty("shop.endpoint"));

  private Etcd etcd;

  @Override
  public void contextInitialized(ServletContextEvent event) {
    if (Boolean.getBoolean("shop.usesNetty")) {
      OwnNetty.around(this::connect);
    } else {
      connect();
    }
    event.getServletContext().addServlet("orders", new Orders(etcd)).addMapping("/");
  }

  private void connect() {
    String ca = System.getProperty("shop.ca");
    if (ca == null) {
      etcd = Etcd.builder().endpoints(ENDPOINTS).build();
    } else {
      Tls tls = Tls.builder().trust(Path.of(ca)).build(); // before the first client builder
      etcd = Etcd.builder().endpoints(ENDPOINTS).tls(tls).build();
      etcd.connection().replaceTls(tls);
    }
    use(etcd);
    etcd.connection().replaceEndpoints(ENDPOINTS);
    etcd.kv().watch(KeyRange.prefix("orders/"), batch -> {}); // stays open until the client closes
  }

  @Override
  public void contextDestroyed(ServletContextEvent event) {
    use(etcd);
    etcd.close();
  }

  /** Uses calls and streams of all kinds, and returns the value that it has written. */
  private static String use(Etcd etcd) {
    var lease = etcd.leases().keep(LONG);
    try (var lock = etcd.coordination().lock("locks/orders").acquire(LONG);
        var cache = etcd.kv().cache(KeyRange.prefix("orders/"))) {
      var put = etcd.kv().put("orders/17", "paid", options -> options.lease(lease.id()));
      etcd.kv().async().get("orders/17").cancel(true);
      etcd.maintenance().status(etcd.connection().endpoints().get(0).endpoint());
      cache.awaitRevision(put.header().revision());
      return cache.get("orders/17").orElseThrow().value().utf8();
    } finally {
      lease.closeAsync().join();
    }
  }

  private static final class Orders extends GenericServlet {
    private static final long serialVersionUID = 1L;

    private final transient Etcd etcd;

    Orders(Etcd etcd) {
      this.etcd = etcd;
    }

    @Override
    public void service(ServletRequest request, ServletResponse response) throws IOException {
      response.getWriter().print(use(etcd));
    }
  }

  /** The application's own use of Netty. This class is not loaded with the shaded client. */
  private static final class OwnNetty {
    /** Uses Netty first, and checks that its thread-local state survives {@code action}. */
    static void around(Runnable action) {
      ByteBufAllocator.DEFAULT.buffer().release();
      FastThreadLocal<String> own = new FastThreadLocal<>();
      own.set("kept");
      action.run();
      Objects.requireNonNull(own.get(), "the client has removed the application's thread-local");
      FastThreadLocal.removeAll();
    }
  }
}
