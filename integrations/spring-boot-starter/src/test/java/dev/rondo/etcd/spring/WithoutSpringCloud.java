package dev.rondo.etcd.spring;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.io.DefaultResourceLoader;

/** A class loader that hides the classes and the resources of Spring Cloud. */
public final class WithoutSpringCloud extends FilteredClassLoader {
  private static final ClassLoader SHARED = new WithoutSpringCloud(); // Spring caches by loader

  private WithoutSpringCloud() {
    super("org.springframework.cloud");
  }

  public static SpringApplicationBuilder hideFrom(SpringApplicationBuilder application) {
    return application.resourceLoader(new DefaultResourceLoader(SHARED));
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return Collections.enumeration(
        Collections.list(super.getResources(name)).stream()
            .filter(url -> !url.getPath().contains("/spring-cloud-"))
            .toList());
  }
}
