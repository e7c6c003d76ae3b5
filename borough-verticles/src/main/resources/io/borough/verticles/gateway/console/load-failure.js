// Says why the modules did not load. It is no module itself: a browser asks for those with an Origin, which the gateway
// refuses behind a proxy that forwards another Host.
window.addEventListener('error', async ({ target }) => {
  if (!(target instanceof HTMLScriptElement)) {
    return;
  }
  // A POST has an Origin too, and no file accepts it.
  const refusal = await fetch(target.src, { method: 'POST' }).then(response => response.json()).catch(() => ({}));
  const notice = document.querySelector('#console .state');
  notice.className = 'notice critical';
  notice.setAttribute('role', 'alert');
  notice.textContent = refusal.code === 'ORIGIN_REFUSED' ? `The console cannot start: ${refusal.message}.`
    : 'The console could not load its files. Check the node and any proxy before it, and reload the page.';
}, true);
