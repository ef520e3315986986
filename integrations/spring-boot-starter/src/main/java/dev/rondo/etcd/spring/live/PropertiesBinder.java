package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/**
 * Binds and validates a {@code @ConfigurationProperties} record or bean from any environment.
 * Spring Boot's own binder for these beans is not public, and can only read the application's
 * current environment.
 */
final class PropertiesBinder {
  private final ApplicationConversionService conversions = new ApplicationConversionService();
  private final ConfigurableApplicationContext context;
  private final Supplier<Validator> constraints;

  PropertiesBinder(ConfigurableApplicationContext context) {
    this.context = context;
    this.constraints = SingletonSupplier.of(() -> BeanValidation.validator(context));
    ApplicationConversionService.addBeans(
        conversions, context.getBeanFactory(), ConfigurationPropertiesBinding.VALUE);
  }

  /**
   * Returns a binder that uses the converters of the context {@code wanted}, which may be a child
   * context.
   */
  PropertiesBinder forContext(ConfigurableApplicationContext wanted) {
    return wanted.equals(context) ? this : new PropertiesBinder(wanted);
  }

  <T extends Record> T bind(Class<T> type, ConfigurableEnvironment environment) {
    var annotation =
        AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
    if (annotation == null) {
      throw new EtcdConfigurationException(
          "Live needs a record with @ConfigurationProperties, but was given " + type.getName());
    }
    T bound = bind(type, annotation, environment, BindHandler.DEFAULT);
    if (bound == null) { // ignoreInvalidFields has suppressed a failure of the whole record
      throw new EtcdConfigurationException(
          annotation.prefix()
              + " is not a valid "
              + type.getSimpleName()
              + "; check the properties under that prefix against the record's components"
              + " and constructor");
    }
    return bound;
  }

  /**
   * Throws if a bean cannot be bound. Like Spring, this method ignores a value that is assigned to
   * the bean's prefix itself.
   */
  void checkBean(
      Class<?> type, ConfigurationProperties annotation, ConfigurableEnvironment environment) {
    bind(type, annotation, environment, new IgnoreTopLevelConverterNotFoundBindHandler());
  }

  private <T> @Nullable T bind(
      Class<T> type,
      ConfigurationProperties annotation,
      ConfigurableEnvironment environment,
      BindHandler parent) {
    var prefix = ConfigurationPropertyName.of(annotation.prefix());
    List<ConfigurationPropertySource> sources = sources(environment, prefix);
    var binder =
        new Binder(
            sources,
            new PropertySourcesPlaceholdersResolver(environment),
            conversions,
            context.getBeanFactory()::copyRegisteredEditorsTo);
    try {
      return binder.bindOrCreate(prefix, Bindable.of(type), handler(type, annotation, parent));
    } catch (BindException e) {
      throw new EtcdConfigurationException(
          "cannot bind "
              + type.getSimpleName()
              + ": "
              + BindFailures.describe(e)
              + singleValue(sources, prefix));
    }
  }

  /**
   * If a value is assigned to the prefix itself, returns a message fragment that says where.
   * Spring's exception does not include that information.
   */
  private static String singleValue(
      List<ConfigurationPropertySource> sources, ConfigurationPropertyName prefix) {
    return sources.stream()
        .flatMap(source -> Stream.ofNullable(source.getConfigurationProperty(prefix)))
        .findFirst()
        .map(
            whole ->
                "; "
                    + whole.getOrigin()
                    + " sets "
                    + prefix
                    + " itself to a value, instead of the properties under that prefix")
        .orElse("");
  }

  /**
   * Returns the property sources to bind from. A value that is assigned to the prefix itself is
   * usually a mistake, such as a missing space in YAML, and makes binding fail. This method filters
   * out the two harmless cases: an empty section, and an environment variable that happens to have
   * the same name as the prefix.
   */
  private static List<ConfigurationPropertySource> sources(
      ConfigurableEnvironment environment, ConfigurationPropertyName prefix) {
    List<ConfigurationPropertySource> sources = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      ConfigurationProperty whole = source.getConfigurationProperty(prefix);
      boolean isHidden =
          whole != null
              && (whole.getValue().toString().isBlank()
                  || source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource);
      sources.add(isHidden ? source.filter(name -> !name.equals(prefix)) : source);
    }
    return sources;
  }

  private BindHandler handler(
      Class<?> type, ConfigurationProperties annotation, BindHandler parent) {
    BindHandler handler = parent;
    if (annotation.ignoreInvalidFields()) {
      handler = new IgnoreErrorsBindHandler(handler);
    }
    if (!annotation.ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    List<Validator> validators = new ArrayList<>();
    validators.add(
        Validator.forInstanceOf(Validator.class, (own, errors) -> own.validate(own, errors)));
    if (AnnotatedElementUtils.hasAnnotation(type, Validated.class) && hasBeanValidation()) {
      validators.add(Validator.forType(type, constraints.get()::validate));
    }
    return new ValidationBindHandler(handler, validators.toArray(Validator[]::new));
  }

  private boolean hasBeanValidation() {
    return ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader());
  }

  /** A separate class, so that it is loaded only if Bean Validation is on the class path. */
  private static final class BeanValidation {
    static Validator validator(ApplicationContext context) {
      var validator = new LocalValidatorFactoryBean();
      validator.setApplicationContext(context);
      validator.setMessageInterpolator(new MessageInterpolatorFactory().getObject());
      validator.afterPropertiesSet();
      return validator;
    }
  }
}
