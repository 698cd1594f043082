package dev.highlander.spring;

import dev.highlander.ownership.LeaseName;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

/** Reads the {@link RunOnce} methods of each bean, and stops the application's start if one could not be guarded. Thread-safe. */
final class Jobs implements BeanPostProcessor {
    private final StringValueResolver placeholders;
    private final InstantSource clock;
    private final Map<Method, Job> jobs = new ConcurrentHashMap<>();
    /** Who has each name: bean and method. */
    private final Map<String, String> owners = new ConcurrentHashMap<>();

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
                String owner = beanName + "." + method.getName() + "()";
                String name = of(method).name();
                String other = owners.putIfAbsent(name, owner);
                if (other != null && !other.equals(owner)) {
                    throw new IllegalArgumentException(
                            "@RunOnce(\"" + name + "\") is on both " + other + " and " + owner
                                    + ", so one would suppress the other; give each a name of its own");
                }
            }
        }
        return bean;
    }

    /** The job of an annotated method. */
    Job of(Method method) {
        return jobs.computeIfAbsent(method, annotated -> {
            try {
                return read(annotated);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("@RunOnce on " + annotated.getDeclaringClass().getName() + "."
                        + annotated.getName() + "(): " + e.getMessage(), e);
            }
        });
    }

    private Job read(Method method) {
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
            throw new IllegalArgumentException("expected @Scheduled as well; for a plain lock use Ownerships.tryRun");
        }
        List<Timetable> timetables = new ArrayList<>();
        schedules.forEach(schedule -> timetable(schedule).ifPresent(timetables::add));
        RunOnce annotation = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, RunOnce.class));
        return new Job(LeaseName.of(resolve(annotation.value())).value(), timetables, clock.instant());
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
        Duration period = period(schedule, schedule.fixedRate(), schedule.fixedRateString())
                .or(() -> period(schedule, schedule.fixedDelay(), schedule.fixedDelayString()))
                .orElseThrow(() -> new IllegalArgumentException(
                        "@Scheduled has no cron, fixedRate or fixedDelay, expected one"));
        return Optional.of(new Timetable.Periodic(Math.max(1, period.toMillis())));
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
