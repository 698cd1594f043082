package dev.highlander.spring;

import dev.highlander.ownership.LeaseName;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Finds the {@link RunOnce} methods of all beans. If the annotation cannot work on a method, for example because the
 * method is private, the application fails to start. Thread-safe.
 */
final class Jobs implements BeanPostProcessor {
    private static final Logger log = LoggerFactory.getLogger(Jobs.class);

    private final StringValueResolver placeholders;
    private final InstantSource clock;
    private final Map<Method, Job> jobs = new ConcurrentHashMap<>();
    private final Map<String, Declared> byName = new ConcurrentHashMap<>();
    private volatile Runnable onDeclared = () -> {};
    private volatile Consumer<String> onName = name -> {};

    /** A job, and where it is declared. */
    record Declared(Job job, String bean, Method method) {
        String place() {
            return bean + "." + method.getName() + "()";
        }
    }

    Jobs(StringValueResolver placeholders, InstantSource clock) {
        this.placeholders = placeholders;
        this.clock = clock;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, RunOnce.class)) {
            for (Method method : MethodIntrospector.selectMethods(type,
                    (Method each) -> AnnotatedElementUtils.hasAnnotation(each, RunOnce.class))) {
                Declared declared = new Declared(reload(method), beanName, method);
                String name = declared.job().name();
                Declared other = byName.putIfAbsent(name, declared);
                if (other != null && !other.place().equals(declared.place())) {
                    throw new IllegalArgumentException(
                            "@RunOnce(\"" + name + "\") is on both " + other.place() + " and " + declared.place()
                                    + ", so one would suppress the other; give each a name of its own");
                }
                byName.put(name, declared);
                onName.accept(name);
                // A placeholder in the name may have changed too.
                byName.values().removeIf(old -> old.place().equals(declared.place()) && !old.job().name().equals(name));
            }
        }
        return bean;
    }

    /** The scheduler is handed this very object. In a cycle of beans, Spring gives the proxy to the other beans only. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        for (Declared declared : byName.values()) {
            if (declared.bean().equals(beanName) && !JobProxies.isGuarded(bean)) {
                throw new IllegalStateException("@RunOnce on " + declared.place()
                        + ": the scheduler would call the bean"
                        + " without its proxy, and so run the job on every replica. This happens in a circular reference"
                        + " between beans; remove the cycle, or put @Lazy where '" + beanName + "' is injected");
            }
        }
        if (byName.values().stream().anyMatch(declared -> declared.bean().equals(beanName))) {
            JobProxies.restoreOrder(bean);
            onDeclared.run();
        }
        return bean;
    }

    /** Sets what is run whenever a bean with jobs has been created, which for a lazy or refreshed bean is after the start. */
    void onDeclared(Runnable action) {
        onDeclared = action;
    }

    /** Calls the action with the name of each job, now and when another is declared. It may get a name twice. */
    void onName(Consumer<String> action) {
        onName = action;
        byName.keySet().forEach(action);
    }

    Optional<Declared> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** By name. */
    List<Declared> all() {
        return byName.values().stream().sorted(Comparator.comparing(declared -> declared.job().name())).toList();
    }

    /** The job of an annotated method. */
    Job of(Method method) {
        return jobs.computeIfAbsent(method, this::read);
    }

    /** Spring resolves a schedule's placeholders each time it creates the bean, as after a refresh by Spring Cloud; so must this. */
    private Job reload(Method method) {
        return jobs.merge(method, read(method), (before, now) -> {
            if (before.hasSameSettings(now)) {
                return before;
            }
            log.info("job={} event=settings-changed", now.name());
            return now;
        });
    }

    private Job read(Method method) {
        try {
            return parse(method);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("@RunOnce on " + method.getDeclaringClass().getName() + "."
                    + method.getName() + "(): " + e.getMessage(), e);
        }
    }

    private Job parse(Method method) {
        if (Arrays.stream(method.getParameterTypes())
                .anyMatch(type -> type.getName().equals("kotlin.coroutines.Continuation"))) {
            throw new IllegalArgumentException(
                    "it is a suspend function, which would return at its first suspension and so"
                            + " release the lease; expected a plain function that calls runBlocking");
        }
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
            throw new IllegalArgumentException("the method is " + Modifier.toString(modifiers)
                    + ", expected one that a proxy can override: not private, static or final");
        }
        if (method.getReturnType() != void.class) {
            throw new IllegalArgumentException("the method returns " + method.getReturnType().getSimpleName()
                    + ", expected void: the lease is released when it returns");
        }
        Set<Scheduled> schedules = AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class,
                Schedules.class);
        if (schedules.isEmpty()) {
            throw new IllegalArgumentException("expected @Scheduled as well; for a plain lock use LeaseManager.tryRun");
        }
        List<Timetable> timetables = new ArrayList<>();
        schedules.forEach(schedule -> timetable(schedule).ifPresent(timetables::add));
        RunOnce annotation = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, RunOnce.class));
        return new Job(LeaseName.of(resolve(annotation.value())).value(), timetables, annotation.atLeastOnce(),
                new RunLimits(duration(annotation.timeout()), duration(annotation.warnAfter()),
                        annotation.maxCrashes()),
                clock.instant());
    }

    private @Nullable Duration duration(String text) {
        String value = resolve(text);
        return value.isEmpty() ? null : DurationFormatterUtils.detectAndParse(value);
    }

    /** Empty if the schedule is disabled. */
    private Optional<Timetable> timetable(Scheduled schedule) {
        String cron = resolve(schedule.cron());
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        if (!cron.isEmpty()) {
            String zone = resolve(schedule.zone());
            return Optional.of(new Timetable.Cron(CronExpression.parse(cron),
                    zone.isEmpty() ? ZoneId.systemDefault() : StringUtils.parseTimeZoneString(zone).toZoneId()));
        }
        Optional<Duration> rate = period(schedule, schedule.fixedRate(), schedule.fixedRateString());
        Duration period = rate.or(() -> period(schedule, schedule.fixedDelay(), schedule.fixedDelayString()))
                .orElseThrow(() -> new IllegalArgumentException(
                        "@Scheduled has no cron, fixedRate or fixedDelay, expected one"));
        return Optional.of(new Timetable.Periodic(Math.max(1, period.toMillis()), rate.isEmpty()));
    }

    private Optional<Duration> period(Scheduled schedule, long number, String text) {
        if (number >= 0) {
            return Optional.of(Duration.of(number, schedule.timeUnit().toChronoUnit()));
        }
        return Optional.of(resolve(text)).filter(value -> !value.isEmpty()).map(value -> DurationFormatterUtils
                .detectAndParse(value, DurationFormat.Unit.fromChronoUnit(schedule.timeUnit().toChronoUnit())));
    }

    private String resolve(String text) {
        return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "");
    }
}
