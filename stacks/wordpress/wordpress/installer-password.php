<?php
// Runs before every script. WordPress makes the first visitor of its installer the administrator, so the installer asks for
// the password that entrypoint.sh has generated. A form, as a proxy in front may use basic authentication itself.
( static function () {
	// The script that the server has chosen, however its URL is spelled.
	if ( PHP_SAPI === 'cli' || basename( $_SERVER['SCRIPT_FILENAME'] ) !== 'install.php' ) {
		return;
	}
	$password = trim( (string) @file_get_contents( '/run/installer-password' ) );
	$is_right = static fn( $given ) => $password !== '' && is_string( $given ) && hash_equals( $password, trim( $given ) );
	if ( $is_right( $_COOKIE['installer-password'] ?? null ) ) {
		return;
	}
	header( 'Cache-Control: no-store' );
	$given = $_POST['installer-password'] ?? null;
	if ( $is_right( $given ) ) {
		setcookie( 'installer-password', $password, [ 'httponly' => true, 'samesite' => 'Strict' ] );
		header( 'Location: install.php', true, 303 );
		exit;
	}
	http_response_code( $given === null ? 200 : 403 );
	?>
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="robots" content="noindex">
<title>Set up WordPress</title>
<body style="font-family: sans-serif; max-width: 50em; margin: 4em auto; padding: 0 1em">
<h1>Set up WordPress</h1>
<p>If this site is yours, this command prints the password:</p>
<pre style="white-space: pre-wrap">npx pulumi-swarm exec &lt;environment&gt; wordpress_wordpress -- cat /run/installer-password</pre>
<?php if ( $given !== null ) echo '<p role="alert">Wrong password. It changes whenever the service restarts.</p>'; ?>
<form method="post">
	<label>Installer password <input type="password" name="installer-password" autocomplete="off" required autofocus></label>
	<button>Continue</button>
</form>
	<?php
	exit;
} )();
