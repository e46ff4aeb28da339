package io.thalweg.spring.autoconfigure;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyConfig;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Finds the beans that have listener methods. At startup it looks at every bean definition, and creates the lazy beans
 * whose declared type has such a method. The declared type may hide the method, so it also looks at each object that
 * the container creates, before and after startup.
 */
final class ListenerBeans implements BeanPostProcessor {
    private static final Set<String> WEB_SCOPES = Set.of("request", "session", "websocket");

    private final ConfigurableListableBeanFactory beans;
    private final ListenerAnnotations annotations = new ListenerAnnotations();
    /** The actual class of each listener bean that has been created. */
    private final Map<String, Class<?>> created = new ConcurrentHashMap<>();

    private final Map<String, Class<?>> reported = new ConcurrentHashMap<>();
    private volatile @Nullable Consumer<ListenerBean> receiver;

    ListenerBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Reports the beans that are known now, and later ones when they are created. A bean may be reported twice. */
    void reportTo(Consumer<ListenerBean> target) {
        receiver = target;
        beans.addBeanPostProcessor(this); // Moves it to the end, where it sees a bean with all its proxies.
        Set<String> names = new LinkedHashSet<>(List.of(beans.getBeanNamesForType(Object.class, true, false)));
        names.addAll(created.keySet());
        for (String name : names) {
            Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null : classOf(name);
            if (type != null && !annotations.of(type).isEmpty()) {
                requireSingleton(name, type);
                Object bean = beans.getBean(name);
                report(name, bean, created.getOrDefault(name, type));
            }
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (annotations.of(type).isEmpty()) {
            return bean;
        }
        boolean scoped = ScopedProxyUtils.isScopedTarget(beanName);
        String exposed = scoped ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName;
        String name = bean instanceof FactoryBean && !scoped ? BeanFactory.FACTORY_BEAN_PREFIX + exposed : exposed;
        requireSingleton(name, type);
        created.put(name, type);
        if (receiver != null) {
            report(name, scoped ? beans.getBean(name) : bean, type);
        }
        return bean;
    }

    /** The class behind all proxies. The definition of a bean knows only of those that an auto-proxy creator made. */
    private @Nullable Class<?> classOf(String name) {
        if (created.containsKey(name)) {
            return created.get(name);
        }
        String scopedTarget = ScopedProxyUtils.getTargetBeanName(name);
        if (beans.containsBeanDefinition(scopedTarget)) {
            return classOf(scopedTarget);
        }
        Object bean = beans.getSingleton(name);
        if (bean instanceof FactoryBean<?> maker && maker instanceof ProxyConfig && maker.isSingleton()) {
            bean = beans.getBean(name);
        }
        Class<?> type = bean != null && AopUtils.isAopProxy(bean)
                ? AopProxyUtils.ultimateTargetClass(bean)
                : AutoProxyUtils.determineTargetClass(beans, name);
        return type == null ? null : ClassUtils.getUserClass(type);
    }

    private void requireSingleton(String name, Class<?> type) {
        String listener = "@ThalwegListener " + name + "."
                + annotations.of(type).keySet().iterator().next().getName();
        if (!beans.containsBean(name) || !beans.isSingleton(name)) {
            throw new IllegalArgumentException(listener + ": its bean must be a singleton, or have a scoped proxy");
        }
        String target = ScopedProxyUtils.getTargetBeanName(name);
        String scope = beans.containsBeanDefinition(target)
                ? beans.getMergedBeanDefinition(target).getScope()
                : null;
        if (scope != null && WEB_SCOPES.contains(scope)) {
            throw new IllegalArgumentException(listener + ": its bean has the scope " + scope
                    + ", which is not active on the threads of a listener; make it a singleton");
        }
    }

    private void report(String name, Object bean, Class<?> type) {
        if (type.equals(reported.get(name))) {
            return;
        }
        String target = ScopedProxyUtils.getTargetBeanName(name);
        String defined = beans.containsBeanDefinition(target) ? target : name;
        ResolvableType declared = beans.containsBeanDefinition(defined)
                ? beans.getMergedBeanDefinition(defined).getResolvableType()
                : ResolvableType.NONE;
        if (FactoryBean.class.isAssignableFrom(declared.toClass())) {
            declared = declared.as(FactoryBean.class).getGeneric(0);
        }
        Objects.requireNonNull(receiver).accept(new ListenerBean(name, bean, type, declared, annotations.of(type)));
        reported.put(name, type);
    }
}
