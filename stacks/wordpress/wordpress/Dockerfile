# WordPress, with room for pictures. No command is run in it while it is built, so that a machine of any platform can build
# it for any other.
ARG BASE=docker.io/library/wordpress:apache
FROM ${BASE}
COPY php.ini /usr/local/etc/php/conf.d/site.ini
COPY installer-password.php /usr/local/lib/
COPY entrypoint.sh /usr/local/bin/
# Plugins, themes: COPY <folder> /usr/src/wordpress/wp-content/plugins/<folder>
ENTRYPOINT ["entrypoint.sh"]
CMD ["apache2-foreground"]
